# Two pauses of the auctioneer delay a rushed task's award until after its `due`. The contract needs no acknowledgement, so it
# begins and ends in the step of the award, and that ends the auction too.
title: a rushed task is awarded after it was due
platform: { star: { latency: 500us } }
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer: { acknowledge: false, close_early: false, bid_window: 100ms, answer_within: 1s, tasks: [{ operations: 10Mf, due: 1200ms }] }
    workload: { requests: 2, every: 1s }
  - { group: bidder, count: 2, stack: [bidder] }
faults:
  - { behaviour: pause, agents: auctioneer, at: 900ms, until: 1700ms }
  - { behaviour: pause, agents: auctioneer, at: 1750ms, until: 2300ms }
expect:
  warnings: [incomplete_work]
  values: { work.auctioned_tasks.completed: 1, work.auctioned_tasks.failed: 1 }
