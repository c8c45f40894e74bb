# A worker crashes; its manager stops the work of the whole team, and begins it again.
title: one for all
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, supervision: one_for_all }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 100, work: 200Mf } }, workload: { requests: 1, every: 1s } }
faults:
  - { behaviour: crash, agents: "member[12]", at: 700ms }
stop_at: 20s
checks: [completion, supervision]
