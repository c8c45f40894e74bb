# Bids differ in price and quality. The bidding has a fixed deadline, and a task has few attempts.
x-components: [second_score]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer:
      mechanism: second_score
      bid_window: 50ms
      reawards: 2
      tasks: [{ operations: 50Mf, reserve: 60 }]
      criteria: [{ of: cost, unit: EUR, better: lower, most: 100 }, { of: quality, unit: share, worth: 100 }]
    workload: { requests: 12, every: 500ms }
  - { group: seller, count: 3, stack: [bidder], bidder: { capacity: 2 } }
checks: [{ auction_progress: { done: 100% } }, auction_trust, auction_deletion, auction_permutation, auction_dominance]
explore: { schedules: 18000 }
expect: { verdict: pass }
