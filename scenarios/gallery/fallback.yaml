# The provider is down from 20 s to 50 s. Calls time out, are retried, and then go to another provider. The speeds are invented.
title: a provider of language models is down
agents:
  - group: provider
    stack: [model_provider]
    model_provider: { models: [{ name: large, first_token: 500ms, per_token: 20ms }] }
  - group: backup
    stack: [model_provider]
    model_provider: { models: [{ name: small, first_token: 200ms, per_token: 8ms }] }
  - group: user
    count: 4
    stack: [model_client]
    model_client:
      caller: { timeout: 10s, retries: 1, fallbacks: [{ provider: backup }] }
      calls: { input_tokens: 2000, output_tokens: 200 }
    workload: { rate: 1/s, duration: 90s }
faults: [{ behaviour: crash_recover, agents: provider, at: 20s, until: 50s }]
