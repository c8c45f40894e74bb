agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { requests: 2, every: 100ms } }
stop_at: 4h
