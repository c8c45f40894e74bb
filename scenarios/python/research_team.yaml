# Each request gets a recorded plan, whose steps a small model answers and a large model reviews. The prices and the accuracies are
# examples. With `agents.researcher.researcher.reviewed=false`, more wrong results are accepted.
title: an agent in Python that calls language models
seed: 1
python: [research_team.py]
platform: { star: { hosts: 2, latency: 5ms } }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - { name: small, first_token: 200ms, per_token: 5ms, prices: { input: 0.2, output: 0.8 }, accuracy: 80% }
        - { name: large, first_token: 500ms, per_token: 20ms, prices: { input: 3, output: 15 }, false_acceptance: 10% }
      replies: research_plans.jsonl
  - group: researcher
    count: 1
    stack: [researcher]
    researcher: { calls: { input_tokens: 1500, output_tokens: 300 } }
    workload: { requests: 30, every: 5s }
stop_at: 5min
checks: [model_accounting]
expect: { warnings: [incomplete_work] }
