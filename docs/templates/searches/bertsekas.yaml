# Two buyers each assign two tasks at once, in rounds of falling prices.
x-components: [bertsekas]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer: { mechanism: bertsekas, lot: 2, epsilon: 2, tasks: [{ operations: 50Mf, reserve: 60 }] }
    workload: { requests: 6, every: 2s }
  - { group: seller, count: 3, stack: [bidder], bidder: { capacity: 4 } }
checks: [{ auction_progress: { done: 100% } }, auction_optimum]
explore: { schedules: 25000 }
expect: { verdict: pass }
