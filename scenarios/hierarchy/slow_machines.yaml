# Twelve workers share six machines that are five times slower than the root believes, and each task may take four seconds. A slow
# machine is no lack of ability, and the time of a task begins when its worker begins with it: nobody is accused, and nobody goes.
title: honest workers on slow and shared hosts are not removed
seed: 7
platform: { star: { hosts: 7, latency: 500us, bandwidth: 1Gbps, speed: 200Mf } }
agents:
  - group: member
    count: 13
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, latency: 1ms, message_cost: 20us, task_timeout: 4s, roles: [{ skill: build, least: 40 }] }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 96, work: 300Mf, bytes: 10kB } }
    workload: { requests: 2, every: 40s }
stop_at: 80s
checks: [tree, { completion: { within: 30s, failed_most: 0 } }, assignment_certificate, capacity]
