# One task crashes each worker that starts it. The workers' managers tell the root which tasks were running. After two lost
# workers the root fails that task, and recalls the other tasks of its job. The second job is served by the members that remain.
title: managers report the task that crashes their workers
seed: 7
agents:
  - group: member
    count: 13
    stack: [hierarchy_member]
    hierarchy_member: { span: 3, electors: 1, on_failure: stop_job, worker_loss_limit: 2 }
  - group: first
    stack: [job_owner]
    job_owner: { electors: 1, job: { graph: [{ name: poison, work: 2Gf }, { work: 10Gf }, { work: 10Gf }] } }
    workload: { requests: 1 }
  - group: second
    stack: [job_owner]
    job_owner: { electors: 1, job: { tasks: 12, work: 200Mf } }
    workload: { requests: 1, start: 3s }
faults:
  - behaviour: crash
    agents: "member[1..12]"
    after: { kinds: [task_started], when: { fields: { task_name: poison } }, wait: 500ms }
expect:
  values:
    outcome.hierarchy.job_ends.failed: 1
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.suspicions: 2
  warnings: [incomplete_work]
