# Bidding in rounds while every third message is late: a bid may count although its bidder has bid again meanwhile, and prices are
# quoted to bidders who hold something without knowing it. Whatever is agreed on in the end has been bid.
title: Bertsekas's auction with reordered messages
seed: 10
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: bertsekas, lot: 4, bid_window: 5s, epsilon: 0.5, tasks: [{ name: leg, operations: 50Mf, reserve: 60 }] }
    workload: { requests: 5, every: 6s }
  - { group: bidder, count: 7, stack: [bidder], bidder: { cost_least: 10, cost_most: 70, capacity: 8 } }
faults:
  - { link: reorder, probability: 33%, spread: 30ms }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_bids, auction_payments]
