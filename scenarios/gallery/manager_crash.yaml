# A manager crashes during the first of two jobs. The root misses its heartbeats, and promotes one of its subordinates.
title: a hierarchy loses a manager
seed: 7
agents:
  - { group: member, count: 21, stack: [hierarchy_member], hierarchy_member: { span: 4 } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, work: 200Mf, spread: 50% } }
    workload: { requests: 2, every: 4s }
faults: [{ behaviour: crash, agents: "member[17]", at: 800ms }]
