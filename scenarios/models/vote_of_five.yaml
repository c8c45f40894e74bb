# One agent samples each task five times. Its model is right 80% of the time, but errors are correlated, so the majority is
# right only about 83% of the time. With `correlation: 0` it would be 94%.
title: a majority of five samples is little better than one
seed: 1
platform: { star: { hosts: 2, latency: 10ms } }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - { name: small, first_token: { mean: 400ms }, per_token: 10ms, prices: { input: 1, output: 4 }, accuracy: 80% }
  - group: user
    count: 1
    stack: [vote_requester]
    vote_requester: { samples: 5, calls: { input_tokens: 2000, output_tokens: 300 } }
    workload: { requests: 400, every: 1s }
stop_at: 10min
checks: [result_support, { result_accuracy: { least: 75% } }]
