# A completion that is listed with its `unit` is scored on a scale of 1 s while the promises fit into it. Four bidders share one
# host and each promises about 1.9 s, so the auctioneer gives up that scale and calls again.
title: an auctioneer widens a scale that no bid fits
seed: 7
platform: { star: { hosts: 2, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    hosts: [host-0]
    stack: [auctioneer]
    auctioneer: { criteria: [{ of: completion, unit: s, weight: 1 }], tasks: [{ operations: 300Mf }] }
    workload: { requests: 1 }
  - { group: bidder, count: 4, hosts: [host-1], stack: [bidder] }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 1, outcome.auction.waste.repeated_calls: 1 }
