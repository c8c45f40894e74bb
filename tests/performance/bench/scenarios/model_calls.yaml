# 1,000 agents with 250 conversations of four turns each. About 3% of their million calls are refused and retried.
title: A million model calls of 1,000 agents
seed: 1
platform: { star: { hosts: 1001, latency: 10ms } }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - name: large
          first_token: { mean: 500ms, distribution: lognormal, shape: 0.5 }
          per_token: 20ms
          prices: { input: 3, cached_input: 0.3, output: 15 }
          errors: 3%
          accuracy: 80%
      limits: { requests: 13000, input_tokens: 40000000, concurrency: 1100 }
      spending_limit: 100000
  - group: user
    count: 1000
    stack: [model_client]
    model_client:
      caller: { budget: 100 }
      calls: { turns: 4, input_tokens: 2000, output_tokens: { mean: 200, distribution: lognormal, shape: 0.6 }, cache_context: true }
    workload: { requests: 250, every: 20s, arrivals: poisson }
