agents:
  - group: buyer
    stack: [auctioneer]
    auctioneer:
      criteria: { cost: 0.6, quality: 3, completion: { weight: 1, least: 0.1 }, experience: { weight: 1, most: 10 } }
    workload: { requests: 1 }
  - { group: bidder, count: 2, stack: [bidder] }
