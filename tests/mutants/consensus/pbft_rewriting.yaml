# The primary proposes one request for a slot and, before anybody can be prepared, another one for the same slot.
title: a primary that proposes twice
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { behaviour: rewriting_primary, agents: "replica[0]" }
stop_at: 5s
checks: [agreement, validity, integrity, certificates]
