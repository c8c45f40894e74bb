# A worker takes tasks and does not do them.
title: a worker that accepts tasks without executing them is removed
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, latency: 1ms, message_cost: 200us, task_timeout: 600ms }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 200Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
faults:
  - { behaviour: claim_and_idle, agents: "member[12]" }
stop_at: 20s
checks: [{ tree: { orphaned: 2s } }, { completion: { within: 8s, failed_most: 0 } }, assignment_certificate, capacity, { role_holder: { exclusive: true } }]
