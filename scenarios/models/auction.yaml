# A cheap and an expensive model bid for two kinds of task. The buyer values a right answer at 0.05, so the expensive
# model wins only the proofs, where it is much more accurate. The prices and accuracies are invented.
title: an auction between a cheap and an expensive model
seed: 1
platform: { star: { hosts: 4, latency: 10ms } }
crypto: { signatures: modelled }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - name: small
          first_token: 200ms
          per_token: 5ms
          prices: { input: 0.25, output: 1 }
          accuracy: { default: 90%, proof: 40% }
        - name: large
          first_token: 600ms
          per_token: 20ms
          prices: { input: 3, output: 15 }
          accuracy: { default: 95%, proof: 85% }
  - group: buyer
    count: 1
    stack: [auctioneer]
    auctioneer:
      bidders: [cheap, expensive]
      mechanism: first_score
      scoring: quasi_linear
      criteria:
        - { of: cost, unit: USD, better: lower, most: 1 }
        - { of: quality, unit: share, worth: 0.05 }
      risk_aversion: 0
      tasks:
        - { name: summary, reserve: 1, calls: { input_tokens: 2000, output_tokens: 300 } }
        - { name: proof, reserve: 1, calls: { kind: proof, input_tokens: 2000, output_tokens: 300 } }
    workload: { requests: 40, every: 1s }
  - { group: cheap, count: 1, stack: [bidder], bidder: { capacity: 10, caller: { model: small } } }
  - { group: expensive, count: 1, stack: [bidder], bidder: { capacity: 10, caller: { model: large } } }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_awards, auction_payments, model_accounting]
