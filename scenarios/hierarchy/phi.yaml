# Links whose delays vary from 1 to 80 ms. The phi accrual detector learns how far apart heartbeats come here, and suspects nobody who
# lives; the manager that crashes it misses after about as long as the chance of such a silence says.
title: a hierarchy with the phi accrual failure detector
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, detector: phi, phi: 3, lease: 1200ms, latency: 20ms, message_cost: 200us }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 200Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
faults:
  - { link: jitter, distribution: uniform, mean: 40ms, agents: member }
  - { behaviour: crash, agents: "member[17]", at: 800ms }
stop_at: 20s
checks: [{ tree: { orphaned: 3s } }, { completion: { within: 10s, failed_most: 0 } }, assignment_certificate, capacity, role_holder]
