# Four replicas order the requests of one client, and nothing goes wrong. The guide varies this scenario with `--set`.
title: PBFT without faults
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
