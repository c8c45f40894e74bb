# Every offer costs more than it is worth to the buyer, who buys all the same: welfare is negative, and the best would have been to
# buy nothing.
title: an auction in which the buyer makes a loss
seed: 11
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer:
      mechanism: first_score
      scoring: quasi_linear
      criteria:
        - { of: cost, unit: EUR, better: lower, most: 100 }
        - { of: quality, unit: share, most: 1, worth: 10 }
      tasks: [{ name: job, reserve: 100 }]
    workload: { requests: 8, every: 500ms }
  - { group: bidder, count: 4, stack: [bidder], bidder: { capacity: 10, cost_least: 30, cost_most: 50 } }
stop_at: 30s
checks: [auction_progress, auction_awards, auction_payments]
expect:
  values: { outcome.auction.done: 8, outcome.auction.optimum: 0, outcome.auction.shortfall: 160..350 }
