# Second score (Che 1993): as first_score.yaml, but the winner is paid what leaves the buyer the second best score, so
# everybody offers all it can. The buyer gains as much on average in both.
title: a second-score auction among three bidders
seed: 7
platform: { star: { hosts: 4, latency: 500us, bandwidth: 1Gbps } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer:
      mechanism: second_score
      scoring: quasi_linear
      risk_aversion: 0
      newcomer_trust: 1
      criteria:
        - { of: cost, unit: EUR, better: lower, most: 500 }
        - { of: quality, unit: m2, most: 100, worth: 20, curve: root }
      tasks: [{ name: pave, reserve: 500 }]
    workload: { requests: 30, every: 500ms }
  - group: bidder
    count: 3
    stack: [bidder]
    bidder: { cost_least: 1, cost_most: 2, strategy: equilibrium }
stop_at: 30s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments, auction_deletion,
         auction_permutation, auction_dominance]
