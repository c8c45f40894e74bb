# Two buyers compete for sellers that can hold one task each.
x-components: [contract_net, auctioneer, bidder, weighted_sum]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, scoring: weighted_sum, tasks: [{ operations: 50Mf, reserve: 60 }] }
    workload: { requests: 12, every: 500ms }
  - { group: seller, count: 3, stack: [bidder] }
checks: [{ auction_progress: { done: 100% } }, auction_trust, auction_deletion, auction_permutation]
explore: { schedules: 18000, crashes: { seller: 1 } }
expect: { verdict: pass }
