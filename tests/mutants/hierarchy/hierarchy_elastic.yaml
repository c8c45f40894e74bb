title: the lower of two warm workers gets the last task
agents:
  - group: member
    count: 3
    stack: [hierarchy_member]
    hierarchy_member: { elastic: { start_up: 5s, keep_alive: 20s } }
  - { group: first, stack: [job_owner], job_owner: { job: { tasks: 1, work: 10Gf } }, workload: { requests: 1, start: 1s } }
  - group: later
    stack: [job_owner]
    job_owner: { job: { tasks: 1, work: 4Gf } }
    workload: { requests: 2, start: 2s, every: 18s }
expect:
  values:
    outcome.hierarchy.pool.worker_ns: 71900000000..72100000000
