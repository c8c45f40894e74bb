# The primary proposes what no client has asked for.
title: a primary that invents requests
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { behaviour: inventing_primary, agents: "replica[0]" }
stop_at: 3s
checks: [agreement, validity, integrity]
