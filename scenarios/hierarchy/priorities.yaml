# Two short jobs arrive while a long one keeps all workers busy. They have a higher priority, and the long job's tasks can
# be preempted every 50 ms, so each short job takes little more than its own 0.1 s.
title: short jobs preempt a long one
seed: 1
platform: { star: { hosts: 6 } }
agents:
  - group: member
    count: 4
    stack: [hierarchy_member]
  - group: batch
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 9, work: 1Gf, time_slice: 50ms } }
    workload: { requests: 1 }
  - group: urgent
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 2, work: 100Mf, priority: 1 } }
    workload: { requests: 2, start: 500ms, every: 1s }
stop_at: 5s
checks: [{ completion: { within: 4s, failed_most: 0 } }, role_holder, prediction]
