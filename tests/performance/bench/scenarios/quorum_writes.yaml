title: 1,000 agents in Python write to quorums with ask, gather and timeouts
seed: 1
platform: { star: { hosts: 1000, latency: 5ms } }
python: [../python/quorum_writes.py]
agents:
  - { group: node, count: 1000, stack: [quorum_writes], workload: { requests: 10, every: 1s, arrivals: poisson } }
faults: [{ link: loss, probability: 1% }, { behaviour: crash, agents: "node[1]", at: 3s }]
stop_at: 20s
