# A plan creates three parts, and a report waits for them. Writers use the small model, and a reviewer with the large one
# returns the answers that it rejects. The root crashes meanwhile. Prices and accuracies are invented.
title: a reviewed job of model calls, with a budget
seed: 2
platform: { star: { hosts: 8 } }
crypto: { signatures: modelled }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - name: small
          first_token: 300ms
          per_token: 5ms
          prices: { input: 0.5, output: 2 }
          accuracy: 75%
          correlation: 0.1
          errors: 10%
        - { name: large, first_token: 600ms, per_token: 15ms, prices: { input: 3, output: 15 }, false_rejection: 5% }
  - group: member
    count: 6
    stack: [hierarchy_member]
    hierarchy_member:
      structure: flat
      caller: { model: small, retries: 0 }
      delegation_tokens: 200
      roles: [{ skill: write }, { skill: review }]
      profiles:
        - { first: 0, count: 5, abilities: [80, 80, 0] }
        - { first: 5, abilities: [0, 0, 80], model: large }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner:
      job:
        budget: 0.2
        attempts: 8
        calls: { turns: 2, input_tokens: 1500, output_tokens: { mean: 200 } }
        review: { skill: review, calls: { input_tokens: 300, output_tokens: 20 } }
        types: [{ name: part, skill: write }]
        graph:
          - { name: plan, skill: write, creates: [{ type: part, count: 3 }] }
          - { name: report, skill: write, after: [0] }
    workload: { requests: 1 }
faults:
  - { behaviour: crash, agents: "member[0]", at: 6s }
stop_at: 50s
checks: [completion, prediction, model_budgets, model_accounting, result_support]
expect: { values: { work.jobs.completed: 1 } }
