title: The limit refuses some calls, and their retries succeed
seed: 1
platform: { star: { hosts: 2 } }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider: { models: [{ name: small, first_token: 300ms }], limits: { requests: 2, per: 1s }, retry_after: true }
  - group: user
    count: 1
    stack: [model_client]
    model_client: { caller: { retries: 10 }, calls: { input_tokens: 1000, output_tokens: 200 } }
    workload: { requests: 5, every: 10ms }
stop_at: 1min
checks: [{ model_progress: { within: 20s, complete: true } }]
