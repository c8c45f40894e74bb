# One message in fifty is lost, some come twice or late. Heartbeats say who has which task, so that what was lost is said again.
title: a hierarchy on lossy links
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
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 200Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
faults:
  - { link: loss, probability: 2%, agents: member }
  - { link: duplicate, probability: 2%, agents: member }
  - { link: reorder, spread: 5ms, agents: member }
stop_at: 20s
checks: [{ tree: { orphaned: 3s } }, { completion: { within: 10s, failed_most: 0 } }, assignment_certificate, capacity, role_holder]
