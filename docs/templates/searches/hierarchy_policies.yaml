# A hierarchy with spares gives up on failed jobs and on tasks that lose workers, while members fail and the root is replaced.
x-components: [hierarchy_member, job_owner]
platform: { star: { latency: 1ms } }
agents:
  - group: member
    count: 6
    stack: [hierarchy_member]
    hierarchy_member: { span: 2, staffing: fewest, on_failure: stop_job, worker_loss_limit: 2 }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 6, layers: 2, work: 100Mf, fails: 5%, attempts: 1 }, deadline: 500ms, expire: false }
    workload: { requests: 6, every: 500ms }
explore: { schedules: 9000, crashes: { member: 1 }, lost_state: [member] }
expect: { verdict: pass, warnings: [incomplete_work] }
