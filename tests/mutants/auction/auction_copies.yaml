title: every message comes twice
seed: 7
platform: { star: { hosts: 6, latency: 500us, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { tasks: [{ operations: 50Mf }] }, workload: { requests: 10, every: 1s } }
  - { group: bidder, count: 5, stack: [bidder], bidder: {} }
faults:
  - { link: duplicate, probability: 100% }
stop_at: 30s
checks: [auction_holders, auction_progress, accountability]
