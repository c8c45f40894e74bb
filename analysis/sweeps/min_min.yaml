title: Min-Min in Python against the built-in schedulers
scenario: ../../scenarios/python/min_min.yaml
parameters:
  - grid:
      agents.member.hierarchy_member.scheduler: [min_min, heft, least_loaded]
repetitions: 10
metrics:
  turnaround: median(outcome.hierarchy.jobs[].turnaround_ns)
