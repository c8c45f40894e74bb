# Seven tasks in quick succession for two robots with room for one each. What nobody has room for is called for again until it is due.
title: tasks wait for free capacity until they are due
seed: 7
platform: { star: { hosts: 3, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, tasks: [{ name: patrol, operations: 2Gf, reserve: 80, within: 30s, due: 1min }] }
    workload: { requests: 7, every: 200ms }
  - { group: bidder, count: 2, stack: [bidder], bidder: { capacity: 1 } }
stop_at: 120s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_payments]
