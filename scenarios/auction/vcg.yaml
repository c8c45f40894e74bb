# VCG: four tasks at once among seven bidders, who can do one each. The assignment is the best there is, and each winner
# is paid what its presence is worth to the others, so nobody gains by a lie.
title: VCG assigns four tasks optimally
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: vcg, lot: 4, tasks: [{ name: leg, operations: 50Mf, reserve: 60 }] }
    workload: { requests: 10, every: 1s }
  - { group: bidder, count: 7, stack: [bidder], bidder: { cost_least: 10, cost_most: 70 } }
stop_at: 30s
checks: [auction_holders, auction_progress, auction_bids, auction_payments, auction_optimum, auction_permutation, auction_dominance]
