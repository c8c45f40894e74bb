# One seller costs more than the lower reserve, and any one may be Byzantine.
x-components: [second_price, truthful]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ operations: 50Mf, reserve: 60 }, { reserve: 90 }] }
    workload: { requests: 12, every: 500ms }
  - group: seller
    count: 3
    stack: [bidder]
    bidder: { capacity: 2, strategy: truthful, members: [{ cost_most: 50 }, { cost_most: 50 }, { cost: 70 }] }
checks: [{ auction_progress: { done: 100% } }, auction_trust, auction_deletion, auction_permutation, auction_dominance]
explore: { schedules: 15000, byzantine: 1 }
expect: { verdict: pass }
