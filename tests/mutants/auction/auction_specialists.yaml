edition: 4
title: each of two bidders is good at one task of a lot
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer:
      records: per_task
      mechanism: vcg
      lot: 2
      criteria: { cost: 1, quality: { worth: 100 } }
      tasks: [{ name: a }, { name: b }]
    workload: { requests: 3, every: 1s }
  - { group: bidder, count: 2, stack: [bidder], bidder: { qualities: [[0.9, 0.3], [0.3, 0.9]] } }
checks: [auction_awards]
