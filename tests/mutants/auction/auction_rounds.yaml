title: three tasks at once in rounds
seed: 7
platform: { star: { hosts: 6, latency: 500us, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { mechanism: bertsekas, lot: 3, bid_window: 900ms, epsilon: 1, round: 5ms, tasks: [{ reserve: 60 }] }, workload: { requests: 10, every: 1s } }
  - { group: bidder, count: 5, stack: [bidder], bidder: { capacity: 9 } }
stop_at: 30s
checks: [auction_holders, auction_progress, auction_epsilon]
