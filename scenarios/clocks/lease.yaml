# The root and one elector are cut off from the other three electors. All clocks have ordinary errors, and the root's runs 0.9% slow
# besides. That is within the 1% that a lease allows for, so the root steps down before another is elected.
title: a lease with ordinary clock errors
seed: 7
platform: { star: { hosts: 10, latency: 500us, speed: 1Gf } }
agents:
  - group: member
    count: 9
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, electors: 5, election: lease, lease: 1s }
    clock: { drift: 500ppm }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { electors: 5, job: { tasks: 600, layers: 1, work: 50Mf } }
    workload: { requests: 1 }
faults:
  - { behaviour: clock_drift, agents: "member[0]", rate: 0.991, from: 1s }
  - { link: partition, between: ["member[0..1]", "member[2..8]"], from: 1s, until: 6s }
heal_at: 6s
stop_at: 30s
checks: [completion, { role_holder: { exclusive: true } }]
