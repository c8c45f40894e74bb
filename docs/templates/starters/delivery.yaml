# Peers send each other messages through layers that repair what the links do to them.
platform: { star: { latency: 10ms } }
agents:
  - group: peer
    count: 5
    stack: [exactly_once, fifo, traffic]   # outermost first; try causal instead of fifo
    workload: { rate: 100/s, duration: 5s, payload: 1kB }
faults:
  - { link: loss, probability: 5% }
  - { link: duplicate, probability: 5% }
  - { link: reorder, probability: 10%, spread: 300ms }
  - { link: partition, agents: peer, count: 40%, from: 1s, until: 2s }
