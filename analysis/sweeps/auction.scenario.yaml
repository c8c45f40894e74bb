# What the auction sweep starts from: one task at a time among ten bidders, on links that lose messages. Times are generous, so
# that the same can be run over a layer that sends again what was lost.
title: tasks among ten bidders on lossy links
seed: 1
platform: { star: { hosts: 11, latency: 500us, bandwidth: 1Gbps } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer:
      mechanism: second_price
      bid_window: 5s
      answer_within: 5s
      grace: 5s
      tasks: [{ name: job, reserve: 60, within: 30s }]
    workload: { requests: 50, every: 100ms }
  - { group: bidder, count: 10, stack: [bidder], bidder: { capacity: 1000, cost_least: 0, cost_most: 60, margin: 20s, patience: 10s } }
faults: [ { link: loss, probability: 10% } ]
stop_at: 3h     # until every task is done or has failed
checks: [auction_holders, auction_progress, auction_payments]
