title: 2,000 HotStuff replicas whose first leader is down
platform: { star: { latency: 10ms } }
agents:
  - { group: replica, count: 2000, stack: [hotstuff] }
  - { group: client, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { behaviour: crash, agents: "replica[0]", at: 0s }
