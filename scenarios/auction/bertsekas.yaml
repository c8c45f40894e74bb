# Bertsekas' auction: nobody tells its costs, prices fall by at least epsilon until nobody undercuts. At the end everybody
# holds what is within epsilon of its best, so the assignment is within n epsilon of the optimum.
title: Bertsekas's auction assigns four tasks
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: bertsekas, lot: 4, bid_window: 5s, epsilon: 0.5, tasks: [{ name: leg, operations: 50Mf, reserve: 60 }] }
    workload: { requests: 5, every: 6s }
  - { group: bidder, count: 7, stack: [bidder], bidder: { cost_least: 10, cost_most: 70, capacity: 8 } }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_bids, auction_payments, auction_epsilon, auction_optimum]
