# What the four designs study_*.yaml share: the provider with its rate limit, the workload and the checks.
# All prices, speeds and accuracies are invented inputs. Replace them with your own measurements.
# The review and the auction replace `models` with a list that also has the large model.
seed: 1
platform: { star: { hosts: 6 } }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      limits: { requests: 120 }   # per minute, for all models together
      models:
        - name: small
          first_token: 300ms
          per_token: 5ms
          prices: { input: 0.5, output: 2 }
          accuracy: 70%
  - group: user
    count: 1
    workload: { requests: 40, every: 3s }
stop_at: 10h
checks: [model_limits, model_accounting]
