# Four bidders share one host, so each promises about 24 s for a task that the auctioneer expects to take 6 s. Every bid exceeds
# the default of `within`, so the auctioneer assumes slower bidders and calls again.
title: an auctioneer raises a time limit that no bid meets
seed: 7
platform: { star: { hosts: 2, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    hosts: [host-0]
    stack: [auctioneer]
    auctioneer: { tasks: [{ operations: 4Gf }] }
    workload: { requests: 1 }
  - { group: bidder, count: 4, hosts: [host-1], stack: [bidder] }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 1, outcome.auction.waste.repeated_calls: 1 }
