# Two buyers have replicas agree on their awards.
x-components: [committed]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - group: buyer
    count: 2
    stack: [committed, auctioneer]
    committed: { messages: [award] }
    workload: { requests: 3, every: 500ms }
  - { group: seller, count: 2, stack: [committed, bidder], committed: { messages: [award] }, bidder: { capacity: 2 } }
explore: { schedules: 10000 }
expect: { verdict: pass }
