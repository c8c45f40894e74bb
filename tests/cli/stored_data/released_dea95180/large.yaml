edition: 4
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { requests: 1000, every: 10ms } }
faults: [{ behaviour: crash, agents: "replica[0]", at: 2s }, { link: loss, probability: 1% }]
