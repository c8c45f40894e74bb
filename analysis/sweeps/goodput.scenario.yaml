# 8 workers, and jobs of 4 tasks with a mean of 1 s each, so the capacity is 2 jobs per second. A job is good if it ends within 8 s.
title: a stream of jobs with a deadline
seed: 1
platform: { star: { hosts: 10 } }
agents:
  - group: member
    count: 9
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, speculate: false, heartbeat: 500ms }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 4, work: 1Gf, spread: 50% }, deadline: 8s, retry: 1min }
    workload: { rate: 1/s, arrivals: poisson, duration: 150s }
stop_at: 10min
checks: [job_finality]
