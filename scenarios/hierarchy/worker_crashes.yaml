# Three workers of one team crash one after the other. Twice their manager has their work done by others; then it gives its work
# back, as supervisors do, and the root has it done elsewhere.
title: successive worker crashes
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, latency: 1ms, message_cost: 200us, restarts: 2, period: 5s }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 200Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
faults:
  - { behaviour: crash, agents: "member[1]", at: 700ms }
  - { behaviour: crash, agents: "member[5]", at: 900ms }
  - { behaviour: crash, agents: "member[9]", at: 1100ms }
stop_at: 20s
checks: [{ tree: { orphaned: 1s } }, { completion: { within: 8s, failed_most: 0 } }, { supervision: { restarts: 2, period: 5s } }]
expect: { verdict: pass, values: { outcome.hierarchy.escalations: 1 } }
