# Nullified views, snapshots and power failures, with a Byzantine replica.
x-components: [simplex]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [simplex], simplex: { history: 3, batch: 2 }, disk: { sync: 2ms } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 12, every: 100ms } }
explore: { schedules: 20000 }
expect: { verdict: pass }
