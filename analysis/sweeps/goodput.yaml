# Goodput against offered load: the jobs per second that end within their deadline, up to twice the capacity.
title: goodput of a hierarchy against its offered load
scenario: goodput.scenario.yaml
designs:
  no control: { agents.owner.job_owner.expire: false }
  expiry: {}
  admission limit: { agents.owner.job_owner.expire: false, agents.member.hierarchy_member.job_limit: 10 }
  both: { agents.member.hierarchy_member.job_limit: 10 }
parameters:
  - grid: { agents.owner.workload.rate: [0.5/s, 1/s, 1.5/s, 2/s, 2.5/s, 3/s, 4/s] }
repetitions: 3
metrics:
  goodput: outcome.hierarchy.deadlines.met_per_s
labels: { rate: offered load, goodput: goodput }
figures:
  - x: rate
    y: { of: goodput, unit: jobs/s }
