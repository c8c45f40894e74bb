title: how many agents fit a limit of 60 calls per minute
scenario: team.yaml
parameters:
  - grid: { agents.user.count: [8, 10, 12, 16] }
metrics:
  completed: outcome.models.tasks.completed
  failed: outcome.models.tasks.failed
  latency: outcome.models.tasks.latency_ns.p95
  cost: outcome.models.cost
