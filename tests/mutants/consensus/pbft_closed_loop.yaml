title: a client with ten requests under way
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 10 }, workload: { requests: 100, every: 100us } }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, belief, { progress: { within: 1s } }]
