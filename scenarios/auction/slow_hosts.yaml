# Nobody tells the bidders what their hosts can do: they promise what these are sure to give, beside the other tasks that they may
# have at once.
title: honest bidders on slow hosts keep their promises
seed: 11
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps, speed: 250Mf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, tasks: [{ operations: 400Mf, spread: 50%, within: 20s }] }
    workload: { requests: 12, every: 700ms }
  - { group: bidder, count: 4, stack: [bidder], bidder: { capacity: 3 } }
stop_at: 120s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_payments]
expect:
  values: { outcome.auction.awards: 12 }
