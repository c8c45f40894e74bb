title: Raft in C++, no fault
seed: 1
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: node, count: 3, stack: [planted_raft], workload: { requests: 4, every: 100ms } }
stop_at: 3s
checks: [agreement]
