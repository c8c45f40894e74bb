# 100 agents call one model at the same moment, under a limit of 60 requests per minute. The bucket admits 60 at once.
# It gains one request per second, and the two default retries span at most 1.5 s, so exactly one more call succeeds.
# With `--set agents.provider.model_provider.retry_after=true --set agents.user.model_client.caller.retries=40`, all do.
# The speed and the prices are examples.
title: 100 simultaneous calls under a limit of 60 per minute
seed: 1
platform:
  star: { hosts: 101, latency: 5ms }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - { name: large, first_token: 400ms, per_token: 20ms, prices: { input: 3, output: 15 } }
      limits: { requests: 60 }
  - group: user
    count: 100
    stack: [model_client]
    model_client:
      calls: { input_tokens: 1000, output_tokens: 200 }
    workload: { requests: 1 }
stop_at: 2min
checks: [model_limits, model_accounting]
expect:
  values: { outcome.models.conversations.completed: 61 }
  warnings: [incomplete_work]
