# 1,000 members in three regions execute five jobs over TCP, while about 15 of them crash each second and return later. No timer is
# set. Every task is done, and the root keeps its lease.
title: 1,000 members that crash and return, over TCP with 1% loss
seed: 7
platform:
  regions:
    names: [east, west, europe]
    round_trips: [[2ms, 60ms, 80ms], [60ms, 2ms, 140ms], [80ms, 140ms, 2ms]]
    hosts: 334
network: { transport: tcp }
agents:
  - { group: member, count: 1000, stack: [hierarchy_member], handling: 2us }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 300, layers: 3, work: 500Mf } }
    workload: { requests: 5, every: 2s }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: churn, agents: "member[3..999]", up: 60s, down: 6s }
stop_at: 20s
checks: [tree, { completion: { within: 10s, failed_most: 0 } }, capacity, { role_holder: { exclusive: true } }]
expect: { warnings: [] }
