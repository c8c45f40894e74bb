# loses state: bidder auctioneer
title: bertsekas
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: bidder, count: 3, stack: [bidder] }
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: bertsekas, lot: 2, tasks: [{ operations: 20Mf }] }
    workload: { requests: 2, every: 10s }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
