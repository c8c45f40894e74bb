title: a task follows a short task and a long one
agents:
  - { group: member, count: 4, stack: [hierarchy_member], hierarchy_member: { scheduler: earliest_finish } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { graph: [{ work: 10Mf }, { work: 500Mf }, { after: [0, 1] }] } }
    workload: { requests: 1 }
checks: [task_precedence]
