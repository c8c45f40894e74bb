# Three skills, two resources, agents that may hold two roles: the assignment is a min-cost flow whose resources are priced in,
# proven to be within a few per cent of the best by its prices. Nobody exceeds what it has; who is weak at what its role needs
# takes longer in proportion. Who builds must not review, and at least twelve must review.
title: roles with capacities, some agents with two of them
seed: 7
platform: { star: { hosts: 25, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 24
    stack: [hierarchy_member]
    hierarchy_member:
      structure: tree
      span: 5
      latency: 1ms
      message_cost: 200us
      resources: 2
      roles:
        - { skill: build, needs: 80, least: 40, criticality: 3, demand: [60, 20] }
        - { skill: test, needs: 60, least: 30, criticality: 2, demand: [30, 40] }
        - { skill: review, needs: 90, least: 50, criticality: 5, demand: [20, 50], fewest: 12, excludes: [build] }
      profiles:
        - { first: 0, count: 3, abilities: [95, 50, 50, 50], capacity: [100, 100], roles: 1 }
        - { first: 3, count: 7, abilities: [70, 90, 35, 20], capacity: [100, 80], roles: 2 }
        - { first: 10, count: 8, abilities: [50, 45, 75, 60], capacity: [80, 100], roles: 2 }
        - { first: 18, count: 6, abilities: [60, 30, 60, 95], capacity: [100, 90], roles: 2 }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 90, layers: 3, kinds: 3, fan_in: 3, work: 50Mf, spread: 40%, uncertainty: 10%, bytes: 20kB } }
    workload: { requests: 1, every: 1s }
stop_at: 20s
checks: [tree, { completion: { within: 10s, failed_most: 0 } }, { assignment_certificate: { gap: 100 } }, { capacity: { exclusive: [[build, review]] } }, prediction, role_holder]
