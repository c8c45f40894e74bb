# Each seed of `conclave swarm` samples clock faults, a crash of the root and message loss. A slow clock can leave two roots for a
# while, so `role_holder` is not `exclusive`. Epochs still fence the old root. Without `--swarm` nothing fails.
title: a hierarchy with failing clocks
seed: 7
platform: { star: { hosts: 14, latency: 500us, speed: 1Gf } }
agents:
  - { group: member, count: 13, stack: [hierarchy_member], hierarchy_member: { structure: tree }, clock: { drift: 500ppm } }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 60, layers: 4, fan_in: 2, work: 200Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 3s }
swarm:
  of: member
  victims: 1..4
  faults: 2..6
  draw:
    - { behaviour: clock_drift, rate: 0.25..1, from: 0s..2s, lasts: 100ms..2s }
    - { behaviour: clock_drift, rate: 1..4, from: 0s..2s, lasts: 100ms..2s }
    - { behaviour: clock_freeze, from: 0s..2s, lasts: 1ms..2s }
    - { behaviour: clock_step, at: 0s..2s, by: -10s..10s }
    - { behaviour: clock_freeze, agents: "member[0]", from: 0s..2s, lasts: 1ms..2s }
    - { behaviour: crash_recover, agents: "member[0]", at: 0s..2s, lasts: 1ms..2s, state: lost }
    - { link: loss, probability: 1%..20%, from: 100ms, until: 4s }
heal_at: 4s
stop_at: 40s
checks: [tree, completion, assignment_certificate, capacity, role_holder]
