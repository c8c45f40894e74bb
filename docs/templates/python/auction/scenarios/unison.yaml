title: fifty errands at a price that the buyer names
seed: 7
python: [../unison.py]
platform: { star: { latency: 500us, bandwidth: 1Gbps } }
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer: { mechanism: unison, close_early: true, tasks: [{ name: errand, reserve: 40 }] }
    workload: { requests: 50, every: 500ms }
  - { group: bidder, count: 5, stack: [bidder], bidder: { cost_least: 0, cost_most: 60 } }
stop_at: 40s
stop_after_work: 2s
checks: [auction_holders, auction_progress, auction_bids, auction_payments, auction_deletion, auction_permutation,
         auction_dominance, auction_trust]
# On some seeds, every bidder asks more for an errand than the buyer pays.
expect: { verdict: pass, warnings: [optional incomplete_work] }
