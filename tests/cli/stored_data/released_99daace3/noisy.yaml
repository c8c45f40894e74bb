agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5 } }
faults:
  - { link: jitter, mean: 1ms }
