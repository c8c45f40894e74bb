title: a pool with one permanent worker grows for each burst of tasks, and shrinks between them
agents:
  - group: member
    count: 5
    stack: [hierarchy_member]
    hierarchy_member: { elastic: { least: 1, start_up: 2s, keep_alive: 3s }, structure: flat, window: 1 }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 14, work: 1Gf } }
    workload: { requests: 2, every: 10s }
