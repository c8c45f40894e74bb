# Two short jobs of a higher priority arrive while a long one keeps all workers busy. Its tasks can be preempted every 50 ms.
title: short jobs overtake a long one
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - group: batch
    stack: [job_owner]
    job_owner: { job: { tasks: 9, work: 1Gf, time_slice: 50ms } }
    workload: { requests: 1 }
  - group: urgent
    stack: [job_owner]
    job_owner: { job: { tasks: 2, work: 100Mf, priority: 1 } }
    workload: { requests: 2, start: 500ms, every: 1s }
