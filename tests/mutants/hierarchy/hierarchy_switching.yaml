# Two workers with two cores each follow three kinds of tasks. One of them is too weak for the first role.
title: workers that switch roles
seed: 3
platform: { star: { hosts: 4, cores: 2 } }
agents:
  - group: member
    count: 3
    stack: [hierarchy_member]
    hierarchy_member:
      switch_roles: true
      all_cores: true
      roles: [{ skill: plan, least: 50 }, { skill: build }, { skill: test }]
      profiles: [{ first: 1, abilities: [80, 49, 80, 80] }]
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 60, layers: 12, kinds: 3, spread: 50% } }, workload: { requests: 1 } }
stop_at: 10s
checks: [completion, capacity]
