# Three auctioneers with deadlines compete for four bidders whose bids are not binding. A bidder that has just accepted another
# award declines, so the task waits, and its next call skips that bidder.
title: auctioneers with waiting tasks compete for bidders
seed: 7
platform: { star: { hosts: 7, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 3
    stack: [auctioneer]
    auctioneer:
      mechanism: confirmed_contract_net
      reawards: 0
      tasks: [{ operations: 500Mf, due: 10s }]
    workload: { requests: 8, every: 50ms }
  - { group: bidder, count: 4, stack: [bidder] }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 24, outcome.auction.awards: 35 }
