# A tree of 21 members in which each manager has four subordinates. The job is a graph of 120 tasks in six layers; each is
# handed down the tree, computed on the worker's host and reported up again. What the root predicts stands beside what happens.
title: a tree of managers and workers executes a job of 120 tasks
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, latency: 1ms, message_cost: 200us }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 20Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 1, every: 1s }
stop_at: 10s
checks: [tree, { completion: { within: 5s, failed_most: 0 } }, assignment_certificate, capacity, { prediction: { error: 20% } }]
