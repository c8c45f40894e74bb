# First price: rational bidders ask for more than their cost, by (most - cost) / n when costs are uniform. With five
# bidders and costs between 0 and 60 the mean payment is 60 * 2 / 6 = 20, as in second_price.yaml: revenue equivalence.
# Over fifty auctions the two means are near that, over thousands they agree (tests/unit/auction/auction_known_answers.cpp).
title: a first-price auction among five rational bidders
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: first_price, tasks: [{ name: errand, reserve: 60 }] }
    workload: { requests: 50, every: 500ms }
  - group: bidder
    count: 5
    stack: [bidder]
    bidder: { cost_least: 0, cost_most: 60, strategy: equilibrium }
stop_at: 40s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments, auction_deletion,
         auction_permutation]
