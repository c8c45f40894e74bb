# Three of four bidders are in the ring, costs are uniform up to 1. The best member bids truly and the others abstain, so the buyer
# pays the larger of the least cost in the ring and the outsider's: 1/4 + 1/2 - 1/5 = .55 in the mean instead of 2/5.
title: a bidding ring in which only the best member bids
seed: 11
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ name: job, reserve: 1 }] }
    workload: { requests: 400, every: 200ms }
  - { group: bidder, count: 4, stack: [bidder], bidder: { capacity: 100, cost_least: 0, cost_most: 1 } }
faults:
  - { behaviour: ring, agents: "bidder[0..2]" }
stop_at: 100s
checks: [{ auction_progress: { done: 100% } }, auction_awards, auction_payments]
expect:
  values: { outcome.auction.paid: { value: 220, tolerance: 12% } }
