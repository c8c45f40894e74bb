# The root uses only the members that the deadline needs. A task of the first job crashes each worker that starts it. After two
# workers the root fails that task and stops its job. Spares replace the workers, so the second job ends in time.
title: a hierarchy with spares gives up on a task that crashes its workers
seed: 7
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { electors: 1, staffing: fewest, on_failure: stop_job, worker_loss_limit: 2 }
  - group: first
    stack: [job_owner]
    job_owner: { job: { graph: [{ name: poison, work: 2Gf }, { work: 10Gf }, { work: 10Gf }, { work: 10Gf }] }, deadline: 11s }
    workload: { requests: 1 }
  - group: second
    stack: [job_owner]
    job_owner: { job: { tasks: 60, work: 1Gf }, deadline: 11s }
    workload: { requests: 1, start: 5s }
faults:
  - behaviour: crash
    agents: "member[1..20]"
    after: { kinds: [task_started], when: { fields: { task_name: poison } }, wait: 500ms }
expect: { warnings: [incomplete_work] }
