title: the reliable FIFO delivery of python/simpy_families.py, at default options
platform: { star: { latency: 5ms } }
agents:
  - { group: peer, count: 1000, stack: [exactly_once, fifo, traffic], traffic: { pattern: random }, workload: { rate: 10000/s, duration: 10s, payload: 256B } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 20ms }
