# Bids differ in price and quality, and tasks have a deadline.
x-components: [first_score, quasi_linear]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer:
      mechanism: first_score
      scoring: quasi_linear
      tasks: [{ operations: 50Mf, reserve: 60, due: 5s }]
      criteria: [{ of: cost, unit: EUR, better: lower, most: 100 }, { of: quality, unit: share, worth: 100 }]
    workload: { requests: 12, every: 500ms }
  - { group: seller, count: 3, stack: [bidder], bidder: { capacity: 2 } }
checks: [{ auction_progress: { done: 100% } }, auction_trust, auction_deletion, auction_permutation]
explore: { schedules: 22000, crashes: { seller: 1 } }
expect: { verdict: pass }
