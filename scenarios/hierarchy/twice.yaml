# A worker reports every result twice, and one of its messages in ten comes twice besides. A task is settled once.
title: duplicate results count once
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
  - { behaviour: report_twice, agents: "member[12]" }
  - { link: duplicate, probability: 10%, agents: member }
stop_at: 20s
checks: [{ tree: { orphaned: 2s } }, { completion: { within: 8s, failed_most: 0 } }, assignment_certificate, capacity, { role_holder: { exclusive: true } }]
