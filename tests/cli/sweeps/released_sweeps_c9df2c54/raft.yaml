title: raft under loss
seed: 1
platform: { star: { hosts: 8, latency: 5ms, bandwidth: 100Mbps } }
agents:
  - { group: replica, count: 5, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 5, every: 100ms } }
faults:
  - { link: loss, probability: 5% }
stop_at: 10s
checks: [agreement, validity, { progress: { within: 2s } }]
