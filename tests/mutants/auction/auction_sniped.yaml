title: a bidder that bids too late
seed: 7
platform: { star: { hosts: 6, latency: 500us, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { tasks: [{ operations: 50Mf }] }, workload: { requests: 10, every: 1s } }
  - { group: bidder, count: 5, stack: [bidder], bidder: {} }
faults:
  - { behaviour: snipe, agents: "bidder[0]", before: 100us }
stop_at: 30s
checks: [auction_holders, auction_progress, auction_bids]
