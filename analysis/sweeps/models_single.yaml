# One design of figure_models.py: 400 tasks, offered at 10 to 100 per minute under a limit of 120 calls per minute.
title: a single agent against the offered load
scenario: ../../scenarios/models/study_single.yaml
set: { agents.user.workload.requests: 400 }
parameters:
  - list:
      - { agents.user.model_client.caller.model: small }
      - agents.user.model_client.caller.model: large
        agents.provider.model_provider.models:       # as in study_auction.yaml
          - { name: large, first_token: 600ms, per_token: 15ms, prices: { input: 3, output: 15 }, accuracy: 90% }
  - grid:
      agents.user.workload.every: [6s, 3s, 2s, 1500ms, 1s, 600ms]
repetitions: 5
metrics:
  results: outcome.models.answers.results
  correct: outcome.models.answers.correct
  accepted_wrong: outcome.models.answers.accepted_wrong
  undecided: outcome.models.answers.undecided
  cost_per_correct: outcome.models.answers.cost_per_correct
  latency: work_timing.model_requests.latency_ns.p95
