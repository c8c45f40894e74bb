# Skipped leaders, garbage collection, snapshots and power failures, with a Byzantine validator.
x-components: [mysticeti]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [mysticeti], mysticeti: { history: 4, gc_depth: 5, batch: 2 }, disk: { sync: 2ms } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 12, every: 100ms } }
explore: { schedules: 12000 }
expect: { verdict: pass }
