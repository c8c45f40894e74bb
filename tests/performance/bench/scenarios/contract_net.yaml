title: the contract net of python/simpy_families.py, at default options
platform: { star: { latency: 5ms } }
agents:
  - { group: bidder, count: 1000, stack: [bidder] }
  - { group: buyer, stack: [auctioneer], auctioneer: { tasks: [{ operations: 500Mf }] }, workload: { rate: 4/s, duration: 25s } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 20ms }
