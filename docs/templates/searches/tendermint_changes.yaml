# Validators have unequal stakes, and one of them is replaced.
x-components: [tendermint]
platform: { star: { latency: 5ms } }
agents:
  - group: replica
    count: 5
    stack: [tendermint]
    tendermint: { history: 2, batch: 2 }
    stake: [3, 3, 2, 2, 3]
    members: "replica[0..3]"
    changes: [{ at: 300ms, add: "replica[4]", remove: "replica[0]" }]
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 12, every: 100ms } }
explore: { schedules: 26000 }
expect: { verdict: pass }
