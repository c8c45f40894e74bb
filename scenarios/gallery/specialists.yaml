# bidder[0] is the cheapest. It translates well and summarises badly, but promises the same quality for both. With a record for
# each kind of task, it keeps the translations and loses the summaries. Compare `records: per_bidder`, under which its good
# translations keep winning it summaries that are rejected.
title: records by task expose a bidder that overclaims for one kind of task
seed: 7
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer:
      records: per_task
      criteria: { cost: 0.5, quality: 0.5 }
      tasks: [{ name: translate, operations: 100Mf, reserve: 60 }, { name: summarise, operations: 100Mf, reserve: 60 }]
    workload: { requests: 40, every: 1s }
  - group: bidder
    count: 3
    stack: [bidder]
    bidder:
      costs: [[translate, summarise], [15, 15], [35, 35], [40, 40]]
      qualities: [[translate, summarise], [0.9, 0.3], [0.7, 0.9], [0.8, 0.8]]
faults: [{ behaviour: overclaim, agents: "bidder[0]", quality: 0.9, performance: 1 }]
expect:
  values: { outcome.auction.done: 40, outcome.auction.phantoms: 2 }
