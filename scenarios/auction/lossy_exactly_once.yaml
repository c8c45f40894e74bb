# The auction of lossy.yaml, draw for draw, over a layer that sends again what was lost: no contract is executed although its
# auctioneer believes that it has failed (there 17 of 200 were), and every task is done, for 2.1 times the messages and 1.8
# times the bytes.
title: a contract net with exactly-once delivery and 10% message loss
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - group: auctioneer
    count: 1
    stack: [exactly_once, auctioneer]
    auctioneer:
      mechanism: contract_net
      acknowledge: false
      reawards: 0
      bid_window: 5s
      grace: 5s
      tasks: [{ name: job, reserve: 80, within: 30s }]
    workload: { requests: 200, every: 100ms }
  - { group: bidder, count: 5, stack: [exactly_once, bidder], bidder: { capacity: 1000, margin: 20s } }
faults:
  - { link: loss, probability: 10% }
stop_at: 100s
checks: [auction_holders, auction_progress, auction_bids, auction_awards, auction_payments]
