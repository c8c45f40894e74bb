# Bidder 0 asks for half as much again as its cost in a second-price auction: it wins less, and is paid no more when it wins.
title: bid shading in a truthful auction
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ name: job, operations: 100Mf, reserve: 60 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
faults:
  - { behaviour: shade_bids, agents: "bidder[0]", factor: 1.5 }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
