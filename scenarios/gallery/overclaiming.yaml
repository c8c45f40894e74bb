# bidder[3] promises perfect quality and twice its speed. Its results are rejected, and the auctioneer learns to distrust it.
title: an auctioneer learns to avoid a bidder that overstates its abilities
seed: 7
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer: { tasks: [{ name: job, operations: 100Mf, reserve: 80 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
faults: [{ behaviour: overclaim, agents: "bidder[3]" }]
