# Roles that together demand more than an agent has.
title: room for one role each
seed: 3
platform: { star: { hosts: 14, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 13
    stack: [hierarchy_member]
    hierarchy_member:
      structure: tree
      span: 4
      assignment: greedy
      resources: 1
      roles:
        - { skill: build, needs: 60, least: 20, demand: [70] }
        - { skill: test, needs: 60, least: 20, demand: [70] }
      profiles: [{ first: 0, count: 13, abilities: [80, 70, 60], capacity: [100], roles: 2 }]
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 40, kinds: 2 } }, workload: { requests: 1, every: 1s } }
stop_at: 10s
checks: [completion, capacity]
