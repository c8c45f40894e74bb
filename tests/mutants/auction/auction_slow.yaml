title: bidders that take long
seed: 7
platform: { star: { hosts: 6, latency: 500us, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { tasks: [{ operations: 500Mf }] }, workload: { requests: 10, every: 1s } }
  - { group: bidder, count: 5, stack: [bidder], bidder: { slack: 3 } }
stop_at: 60s
checks: [auction_holders, auction_progress]
