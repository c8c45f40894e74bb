# Without a `bid_window` bidding in rounds goes on until nobody undercuts any more.
title: Bertsekas's auction runs until its prices converge
seed: 11
platform: { star: { hosts: 7, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { mechanism: bertsekas, lot: 3 }, workload: { requests: 4, every: 20s } }
  - { group: bidder, count: 6, stack: [bidder], bidder: { capacity: 5 } }
stop_at: 120s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_payments, auction_epsilon, auction_optimum]
expect:
  values: { outcome.auction.cut_off: 0 }
