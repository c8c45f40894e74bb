# Two bidders offer their models for each task. A right answer is worth 0.06, so the large model wins the short tasks, on
# which its extra accuracy is worth its extra price.
include: study_base.inc
title: an auction between a cheap and an expensive model
crypto: { signatures: modelled }
agents:
  - group: provider
    model_provider:
      models:
        - { name: small, first_token: 300ms, per_token: 5ms, prices: { input: 0.5, output: 2 }, accuracy: 70% }
        - { name: large, first_token: 600ms, per_token: 15ms, prices: { input: 3, output: 15 }, accuracy: 90% }
  - group: user
    stack: [auctioneer]
    auctioneer:
      bidders: [cheap, expensive]
      mechanism: first_score
      scoring: quasi_linear
      criteria:
        - { of: cost, unit: USD, better: lower, most: 1 }
        - { of: quality, unit: share, worth: 0.06 }
      risk_aversion: 0
      newcomer_trust: 1
      tasks: [{ reserve: 1, calls: { input_tokens: { mean: 2000 }, output_tokens: 600 } }]
  - { group: cheap, count: 1, stack: [bidder], bidder: { capacity: 256, caller: { model: small, retries: 6 } } }
  - { group: expensive, count: 1, stack: [bidder], bidder: { capacity: 256, caller: { model: large, retries: 6 } } }
