# A manager gives all tasks to one worker. The tasks have large inputs, so its other workers might only be waiting for data. The root
# looks for such transfers before it accuses the manager.
title: a manager favours one subordinate with tasks that have large inputs
seed: 7
agents:
  - { group: member, count: 13, stack: [hierarchy_member], hierarchy_member: { span: 3 } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 90, layers: 3, work: 200Mf, spread: 50%, bytes: 100kB } }
    workload: { requests: 2, every: 2s }
faults: [{ behaviour: favour, agents: "member[8]" }]
expect:
  values:
    outcome.hierarchy.job_ends.completed: 2
    "outcome.hierarchy.accusations[0].agent": "member[8]"
    "outcome.hierarchy.accusations[0].offence": work for one report only
