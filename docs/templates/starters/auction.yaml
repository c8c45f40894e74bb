# An auctioneer buys the execution of tasks from bidders. Each request is one auction.
platform: { star: { latency: 5ms } }
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer:
      mechanism: contract_net   # `conclave list mechanisms` has the others
      tasks: [{ operations: 200Mf, reserve: 80 }]   # it pays at most the reserve
    workload: { rate: 2/s, duration: 60s }
  - { group: bidder, count: 10, stack: [bidder], bidder: { cost_least: 10, cost_most: 50 } }
faults:
  - { behaviour: overclaim, agents: "bidder[0]", quality: 1 }   # promises more than it delivers
  - { behaviour: crash, agents: "bidder[1..9]", count: 2, at: 5s }
  - { link: loss, probability: 2% }
