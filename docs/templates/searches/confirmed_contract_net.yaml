# Bids reserve nothing, so a seller can win more tasks than it can hold. Tasks have data, and sellers can lose their state.
x-components: [confirmed_contract_net, spotis]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer:
      mechanism: confirmed_contract_net
      scoring: spotis
      tasks: [{ operations: 200Mf, input: 10kB, result: 10kB }]
    workload: { requests: 12, every: 500ms }
  - { group: seller, count: 2, stack: [bidder] }
checks: [{ auction_progress: { done: 100% } }, auction_trust, auction_permutation]
explore: { schedules: 18000, lost_state: [seller] }
expect: { verdict: pass }
