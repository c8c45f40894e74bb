# Five equal robots accept queues of tasks. The auctioneer scores the promised time of completion, so each task goes to
# an idle robot and is done 10 s after its request. With the default criteria, known robots collect long queues.
title: an auction that scores the time of completion
seed: 7
platform: { star: { hosts: 6 } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer:
      criteria:
        - { of: cost, unit: EUR, better: lower, most: 100, weight: 0.5 }
        - { of: completion, unit: s, better: lower, most: 600, weight: 0.5 }
      tasks: [{ operations: 10Gf, within: 10min }]
    workload: { requests: 30, every: 3s }
  - { group: bidder, count: 5, stack: [bidder], bidder: { capacity: 10, cost_least: 20, cost_most: 20 } }
stop_at: 5min
checks: [auction_holders, { auction_progress: { within: 11s } }, auction_awards, auction_payments]
