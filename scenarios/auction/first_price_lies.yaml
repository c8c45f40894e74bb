# Honest bidders in a first-price auction: the checker finds a price above its cost that would have earned a bidder more. This
# scenario must fail; first_price claims nothing else.
title: a first-price auction is not truthful
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: first_price, tasks: [{ name: job, reserve: 60 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
stop_at: 60s
checks: [{ auction_dominance: { all: true } }]
expect:
  because: a higher price would have earned a bidder more
  checks: { auction_dominance: fail }
