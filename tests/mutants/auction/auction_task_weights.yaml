title: one kind of task is bought by price, and the other by quality
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer:
      criteria: { cost: 1, quality: 0 }
      tasks: [{ name: bulk }, { name: audit, criteria: { quality: 1 } }]
    workload: { requests: 4, every: 1s }
  - { group: bidder, count: 2, stack: [bidder], bidder: { members: [{ cost: 10, quality: 0.4 }, { cost: 60, quality: 0.9 }] } }
checks: [auction_awards]
