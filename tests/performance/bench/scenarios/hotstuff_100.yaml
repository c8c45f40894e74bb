title: 100 HotStuff replicas order 1,000 requests, and one crashes
seed: 1
platform: { star: { hosts: 101, latency: 5ms } }
agents:
  - { group: replica, count: 100, stack: [hotstuff] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1000, every: 20ms, arrivals: poisson } }
faults: [{ behaviour: crash, agents: "replica[1]", at: 3s }]
stop_at: 30s
checks: [agreement]
