# A role that is critical and that nobody has the least ability for stays empty. Its tasks go to any worker, who takes three times as
# long for want of ability; the root says so before, and the events say so of each task.
title: tasks without a qualified member go to any worker
seed: 7
platform: { star: { hosts: 14, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 13
    stack: [hierarchy_member]
    hierarchy_member:
      structure: tree
      span: 3
      fallback: generalist
      roles:
        - { skill: build, needs: 60, least: 20 }
        - { skill: audit, needs: 60, least: 50, criticality: 5 }
      profiles:
        - { first: 0, count: 13, abilities: [80, 70, 20], roles: 2 }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 40, layers: 2, kinds: 2, fan_in: 1, work: 20Mf, bytes: 1kB } }
    workload: { requests: 1, every: 1s }
stop_at: 20s
checks: [tree, { completion: { within: 10s, failed_most: 0 } }, assignment_certificate, capacity, prediction]
