platform: { cluster: { racks: 10 } }
agents:
  - { group: replica, count: 1000, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5, every: 1s, payload: 256B } }
