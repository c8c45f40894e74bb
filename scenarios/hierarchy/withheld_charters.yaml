# A partition keeps all charters from one worker, which can still reach the root. It registers again and again, and its manager
# reports it as silent each time. The root cannot tell whose fault that is, so it demotes the manager without accusing it.
title: a manager whose charters never arrive is demoted
seed: 7
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { span: 2, electors: 1 } }
  - group: owner
    stack: [job_owner]
    job_owner: { electors: 1, job: { tasks: 40, work: 500Mf } }
    workload: { requests: 1 }
faults: [{ link: partition, between: ["member[1..5]", "member[6]"], until: 6s }]
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.suspicions: 5
    outcome.hierarchy.waste.accusations: 0
