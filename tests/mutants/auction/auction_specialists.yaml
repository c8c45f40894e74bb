title: each of two bidders is good at one kind of task, in lots and in single auctions
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer:
      records: per_task
      mechanism: vcg
      lot: 2
      tasks: [{ name: a }, { name: b }]
    workload: { requests: 3, every: 1s }
  - group: single
    stack: [auctioneer]
    auctioneer: { records: per_task, criteria: { quality: 1 }, tasks: [{ name: c }, { name: d }] }
    workload: { requests: 4, every: 1s, start: 500ms }
  - { group: bidder, count: 2, stack: [bidder], bidder: { costs: [[10, 20], [20, 10]], qualities: [[0.9, 0.3], [0.3, 0.9]] } }
checks: [auction_awards]
