title: four replicas agree
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2, every: 100ms } }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
