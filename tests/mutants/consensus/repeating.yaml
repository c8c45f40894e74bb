# The primary orders each request twice.
title: a primary that repeats itself
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 5 } }
faults:
  - { behaviour: repeating_primary, agents: "replica[0]" }
stop_at: 3s
checks: [agreement, validity, integrity, progress]
