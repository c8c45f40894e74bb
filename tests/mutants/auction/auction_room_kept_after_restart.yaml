title: the only bidder restarts during its first task
agents:
  - { group: auctioneer, stack: [auctioneer], auctioneer: { tasks: [{ operations: 200Mf }] }, workload: { requests: 2, every: 30s } }
  - { group: bidder, stack: [bidder] }
faults: [{ behaviour: crash_recover, agents: bidder, at: 100ms, until: 1s, state: kept }]
heal_at: 1s
stop_at: 100s
checks: [{ auction_progress: { recovery: 20s } }]
