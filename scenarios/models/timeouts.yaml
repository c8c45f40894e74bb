# The timeout is shorter than 37% of the calls. The provider bills these abandoned calls, so each agent's budget
# pays for fewer results. The speed and the prices are examples.
title: abandoned calls use up a budget
seed: 1
platform:
  star: { hosts: 3, latency: 20ms }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - { name: large, first_token: { mean: 5s }, prices: { input: 3, output: 15 } }
  - group: user
    count: 2
    stack: [model_client]
    model_client:
      caller: { timeout: 5s, budget: 0.12 }
      calls: { input_tokens: 1000, output_tokens: 200 }
    workload: { requests: 20, every: 4s }
stop_at: 5min
checks: [model_budgets, model_accounting]
expect:
  values: { outcome.models.cost: 0.24 }
  warnings: [incomplete_work]
