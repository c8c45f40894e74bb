# A primary with two faces: honest backups vote for what they were told, and are not to be blamed for it.
title: a primary with two faces, and who is to blame
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { behaviour: equivocating_primary, agents: "replica[0]" }
stop_at: 10s
checks: [agreement, validity, integrity, accountability]
