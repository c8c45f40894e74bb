title: sealed bids for a second price
seed: 7
platform: { star: { hosts: 6, latency: 500us, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { mechanism: second_price, tasks: [{ reserve: 60 }] }, workload: { requests: 10, every: 1s } }
  - { group: bidder, count: 5, stack: [bidder], bidder: { thinking: 50ms } }
stop_at: 30s
checks: [auction_holders, auction_progress, auction_trust]
