# Each seed of `conclave swarm` lets up to two of 13 members misbehave in some of these ways, and the links lose, double and reorder
# for two seconds, once everybody has said who it is. The job is done all the same. As it stands, nothing fails.
title: a hierarchy with random faults of two members and the links
seed: 7
platform: { star: { hosts: 14, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - { group: member, count: 13, stack: [hierarchy_member], hierarchy_member: { structure: tree, task_timeout: 600ms }, handling: 20us }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 60, layers: 4, fan_in: 2, work: 20Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 1, every: 1s }
swarm:
  of: "member[3..12]"                     # whoever leads is trusted, but may crash
  victims: 1..2
  faults: 1..4
  draw:
    - { behaviour: silent, from: 0s..1s, until: 1s..2s }
    - { behaviour: crash, at: 0s..2s }
    - { behaviour: crash_recover, at: 0s..1s, until: 1s..2s, state: kept }
    - { behaviour: crash_recover, at: 0s..1s, until: 1s..2s, state: lost }
    - { behaviour: slow, by: 1ms..50ms, probability: 1%..100% }
    - { behaviour: omit, sends: 1%..60%, receives: 1%..60%, until: 2s }
    - { behaviour: delay, by: 1ms..100ms, spread: 1ms..100ms, until: 2s }
    - { behaviour: replay, probability: 1%..60%, memory: 1..200, to: anyone }
    - { behaviour: crash, at: 0s..2s, agents: "member[0]" }
    - { behaviour: hoard }
    - { behaviour: misreport }
    - { behaviour: claim_and_idle }
    - { behaviour: report_twice }
    - { behaviour: over_claim }
    - { link: loss, probability: 1%..30%, from: 100ms, until: 2s }
    - { link: duplicate, probability: 1%..50%, from: 100ms, until: 2s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..50ms, from: 100ms, until: 2s }
heal_at: 2s
stop_at: 60s
checks: [tree, completion, assignment_certificate, capacity, role_holder]
