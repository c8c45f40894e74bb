title: the contract net of python/simpy_families.py
platform: { star: { latency: 5ms, bandwidth: 1Gbps } }
network: { header: 0B }
agents:
  - { group: bidder, count: 1000, stack: [plain_market] }
  - { group: buyer, stack: [plain_market], workload: { rate: 4/s, duration: 25s } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 20ms }
stop_at: 30s
