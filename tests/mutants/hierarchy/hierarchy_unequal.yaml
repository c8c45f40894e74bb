# Managers on two levels and two kinds of workers, with abilities that all differ: greedy is not optimal here.
title: roles that are worth a proof
seed: 11
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member:
      structure: tree
      span: 3
      ability_low: 20
      lead_needs: 100
      roles:
        - { skill: build, needs: 100, least: 0, criticality: 2 }
        - { skill: test, needs: 100, least: 0, criticality: 2 }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 40, kinds: 2 } }, workload: { requests: 1, every: 1s } }
stop_at: 10s
checks: [completion, assignment_certificate]
