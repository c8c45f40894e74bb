# The roles are fixed between reorganisations. The first job needs only builders, so the root must fill a vacant role for the
# second, which needs reviewers. The owner of the first job cancels it, and the root divides the roles by the remaining work.
title: roles follow a new job and a cancelled one
seed: 7
agents:
  - group: member
    count: 13
    stack: [hierarchy_member]
    hierarchy_member: { span: 4, switch_roles: false, calm: 1s, roles: [{ skill: build }, { skill: review }] }
  - group: first
    stack: [job_owner]
    job_owner: { job: { tasks: 300, work: 200Mf }, cancel_after: 2s }
    workload: { requests: 1 }
  - group: second
    stack: [job_owner]
    job_owner: { job: { tasks: 120, kinds: 2, work: 200Mf } }
    workload: { requests: 1, start: 500ms }
expect:
  values:
    outcome.hierarchy.job_ends.cancelled: 1
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.reorganisations: 3
