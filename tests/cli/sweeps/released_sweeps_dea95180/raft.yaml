edition: 2
merge_checks: true
platform: { star: { hosts: 4, latency: 5ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { derive_limits: true } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 100ms } }
faults: [{ link: loss, probability: 5% }]
stop_at: 3s
checks: [agreement, { progress: { within: 2s } }]
