# Two buyers each assign two tasks at once.
x-components: [vcg]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer: { mechanism: vcg, lot: 2, tasks: [{ operations: 50Mf, reserve: 60 }] }
    workload: { requests: 12, every: 500ms }
  - { group: seller, count: 3, stack: [bidder], bidder: { capacity: 2 } }
checks: [{ auction_progress: { done: 100% } }, auction_optimum, auction_permutation, auction_dominance]
explore: { schedules: 4500, crashes: { seller: 1 } }
expect: { verdict: pass }
