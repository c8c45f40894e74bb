agents: [{ group: peer, count: 2, stack: [fifo, traffic], workload: { requests: 10, every: 100ms } }]
faults:
  - { link: bandwidth, agents: "peer[0]", limit: 1Mbps, from: 500ms }
  - { link: loss, probability: 100%, from: 200ms, until: 250ms }
