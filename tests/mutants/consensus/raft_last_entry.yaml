# The leader answers every request, whether or not its followers execute it.
edition: 4
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { requests: 3, every: 100ms } }
checks: [catch_up]
