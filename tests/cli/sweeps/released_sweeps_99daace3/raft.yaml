seed: 1
platform: { star: { hosts: 4, latency: 5ms } }
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 100ms } }
faults: [{ link: loss, probability: 5% }]
stop_at: 3s
checks: [agreement, { progress: { within: 2s } }]
