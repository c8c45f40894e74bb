# It needs the Python packages openai and greenlet. Speeds and prices are invented.
edition: 2
seed: 1
python: [team.py]
platform: { star: { hosts: 18 } }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models: [{ name: small, first_token: 1s, per_token: 10ms, prices: { input: 1, output: 10 } }]
      limits: { requests: 60 }
      retry_after: true
  - { group: gateway, count: 1, stack: [chat_gateway], chat_gateway: { calls: { input_tokens: 1000, output_tokens: 100 } } }
  - { group: user, count: 10, stack: [assistant], workload: { requests: 30, every: 20s } }
stop_at: 1h
checks: [model_limits, model_accounting]
