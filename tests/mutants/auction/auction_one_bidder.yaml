title: tasks arrive faster than the only bidder does them
agents:
  - { group: auctioneer, stack: [auctioneer], auctioneer: { tasks: [{ operations: 200Mf }] }, workload: { requests: 3, every: 100ms } }
  - { group: bidder, stack: [bidder], bidder: { capacity: 3, members: [{ capacity: 1 }] } }
