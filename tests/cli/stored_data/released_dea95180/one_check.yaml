title: one listed check, and no edition
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 2, every: 100ms } }
stop_at: 10s
checks: [validity]
