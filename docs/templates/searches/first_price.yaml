# Two sellers always tie, and work starts without an acceptance.
x-components: [first_price]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer: { mechanism: first_price, acknowledge: false, tasks: [{ operations: 50Mf, reserve: 60 }] }
    workload: { requests: 12, every: 500ms }
  - group: seller
    count: 3
    stack: [bidder]
    bidder: { capacity: 2, members: [{ cost: 20 }, { cost: 20 }, { cost: 30 }], thinking: 20ms }
checks: [{ auction_progress: { done: 100% } }, auction_trust, auction_deletion, auction_permutation]
explore: { schedules: 18000, crashes: { seller: 1 } }
expect: { verdict: pass }
