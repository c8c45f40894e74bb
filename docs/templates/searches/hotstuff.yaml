# Locks, view changes, snapshots and power failures, with a Byzantine replica.
x-components: [hotstuff]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { history: 3, batch: 2 }, disk: { sync: 2ms } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 12, every: 100ms } }
explore: { schedules: 28000 }
expect: { verdict: pass }
