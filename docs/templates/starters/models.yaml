# A client holds conversations with a simulated language model. No real service is called.
agents:
  - group: provider
    stack: [model_provider]
    model_provider:
      limits: { requests: 120 }   # per minute
      models: [{ name: small, first_token: 300ms, per_token: 5ms, prices: { input: 0.5, output: 2 } }]
  - group: user
    stack: [model_client]
    model_client:
      calls: { turns: 3, input_tokens: 2000, output_tokens: { mean: 300 } }
      caller: { retries: 6 }
    workload: { rate: 20/min, duration: 4min }
faults:
  - { behaviour: server_errors, agents: provider, probability: 10% }
