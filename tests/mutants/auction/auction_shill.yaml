title: a shill among honest bidders
seed: 7
platform: { star: { hosts: 6, latency: 500us, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { risk_aversion: 0, criteria: [{ of: cost, unit: EUR, better: lower, most: 100, weight: 0.5 }, { of: quality, unit: share, most: 1, weight: 0.5 }] }, workload: { requests: 30, every: 1s } }
  - { group: bidder, count: 5, stack: [bidder], bidder: {} }
faults:
  - { behaviour: shill, agents: "bidder[4]" }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_deletion]
