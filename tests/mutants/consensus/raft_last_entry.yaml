# The leader answers every request, whether or not its followers execute it.
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { requests: 3, every: 100ms } }
checks: [catch_up]
