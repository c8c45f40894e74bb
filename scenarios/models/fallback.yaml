# Four agents have conversations of three turns. Their provider is down from 20 s to 50 s, and the network loses and
# duplicates messages. Calls time out, are retried, and then go to a cheaper model of another provider.
# The budgets hold although abandoned calls are billed. Speeds, prices and accuracies are examples.
title: callers fall back to another provider during an outage
seed: 1
platform:
  star: { hosts: 6, latency: 20ms }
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
          accuracy: 90%
      limits: { output_tokens: 10000, concurrency: 12 }
      retry_after: true
  - group: backup
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - { name: small, first_token: 200ms, per_token: 8ms, prices: { input: 0.25, output: 1.25 }, accuracy: 70% }
  - group: user
    count: 4
    stack: [model_client]
    model_client:
      caller: { timeout: 10s, retries: 1, fallbacks: [{ provider: backup }], budget: 0.5 }
      calls:
        turns: 3
        input_tokens: 2000
        output_tokens: { mean: 200, distribution: lognormal, shape: 0.6 }
        cache_context: true
        budget: 0.06
    workload: { requests: 15, every: 6s }
faults:
  - { behaviour: crash_recover, agents: provider, at: 20s, until: 50s }
  - { link: loss, probability: 2% }
  - { link: duplicate, probability: 5% }
stop_at: 5min
checks: [model_limits, model_budgets, model_accounting]
expect: { warnings: [incomplete_work] }
