title: one that asks for too much
seed: 7
platform: { star: { hosts: 6, latency: 500us, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { tasks: [{ reserve: 55 }] }, workload: { requests: 10, every: 1s } }
  - { group: bidder, count: 5, stack: [bidder], bidder: { cost_least: 30, cost_most: 50 } }
faults:
  - { behaviour: shade_bids, agents: "bidder[0]", factor: 1.9 }
stop_at: 30s
checks: [auction_holders, auction_progress, auction_awards]
