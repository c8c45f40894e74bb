# View changes, checkpoints, a full window, state transfer and power failures, with a Byzantine replica.
x-components: [pbft]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { checkpoint: 2, window: 4, batch: 2 }, disk: { sync: 2ms } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 12, every: 100ms } }
explore: { schedules: 26000 }
expect: { verdict: pass }
