# 400 tasks, offered at 10 to 100 per minute under a limit of 120 calls per minute.
title: designs of language-model agents against the offered load
designs:
  single agent, small: ../../scenarios/models/study_single.yaml
  single agent, large:
    scenario: ../../scenarios/models/study_single.yaml
    agents.user.model_client.caller.model: large
    agents.provider.model_provider.models:       # as in study_auction.yaml
      - { name: large, first_token: 600ms, per_token: 15ms, prices: { input: 3, output: 15 }, accuracy: 90% }
  vote of five, small: ../../scenarios/models/study_vote.yaml
  manager and reviewer: ../../scenarios/models/study_review.yaml
  auction, small or large: ../../scenarios/models/study_auction.yaml
set: { agents.user.workload.requests: 400 }
parameters:
  - grid: { agents.user.workload.rate: [10/min, 20/min, 30/min, 40/min, 60/min, 100/min] }
repetitions: 5
metrics:
  cost: 1000 * outcome.models.answers.cost_per_correct
  latency: performance.latency_ns.p95
  correct: outcome.models.answers.correct / outcome.models.answers.results
  wrong: outcome.models.answers.accepted_wrong / outcome.models.answers.results
  undecided: outcome.models.answers.undecided / outcome.models.answers.results
labels: { rate: offered load, cost: "cost per 1,000 correct", latency: "latency, p95", correct: correct results }
figures:
  - title: Prices, speeds and accuracies are invented inputs
    x: { of: rate, unit: tasks/min }
    y: [cost, latency, { of: correct, unit: "%", max: 100 }]
