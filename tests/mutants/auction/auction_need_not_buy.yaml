title: a buyer who need not buy
seed: 7
platform: { star: { hosts: 6, latency: 500us, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer:
      mechanism: second_score
      scoring: quasi_linear
      must_buy: false
      criteria:
        - { of: cost, unit: EUR, better: lower, most: 100, weight: 0.5 }
        - { of: quality, unit: share, most: 1, weight: 0.5, worth: 30 }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 5, stack: [bidder] }
stop_at: 1min
checks: [auction_holders, auction_progress, auction_awards, auction_payments]
