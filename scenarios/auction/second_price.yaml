# Second price: to ask for one's cost is best whatever the others do, so bidders need to know nothing of each other. The
# costs are those of first_price.yaml, the winners too; the mean payment is near the same 20, by another way.
title: a second-price auction among five honest bidders
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ name: errand, reserve: 60 }] }
    workload: { requests: 50, every: 500ms }
  - { group: bidder, count: 5, stack: [bidder], bidder: { cost_least: 0, cost_most: 60 } }
stop_at: 40s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments, auction_deletion,
         auction_permutation, auction_dominance, auction_trust]
