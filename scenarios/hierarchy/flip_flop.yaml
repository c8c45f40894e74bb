# A manager misses its reports one after the other although they are there. Each false alarm costs two reorganisations; after the
# third the root has the manager go, and it is quiet.
title: a manager that raises false alarms is removed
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
  - { behaviour: flip_flop, agents: "member[17]", every: 600ms }
stop_at: 20s
checks: [{ tree: { orphaned: 2s } }, { completion: { within: 8s, failed_most: 0 } }, assignment_certificate, capacity, { role_holder: { exclusive: true } }, { reorganisations: { most: 12, per: 10s } }]
