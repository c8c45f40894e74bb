title: the cheapest bidder does not deliver a task with a deadline
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer: { mechanism: bertsekas, tasks: [{ operations: 1Gf, due: 15s }] }
    workload: { requests: 5, every: 20s }
  - { group: bidder, count: 3, stack: [bidder], bidder: { members: [{ cost: 10 }, { cost: 20 }, { cost: 30 }] } }
faults: [{ behaviour: no_show, agents: "bidder[0]" }]
checks: [{ auction_progress: { done: 100% } }]
