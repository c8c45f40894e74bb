# Teams under leaders: the root shares the work out, and a leader whose team has nothing left to do takes work from another
# leader, without asking the root.
title: an organisation of teams executes a job of 120 tasks
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member:
      structure: teams
      latency: 1ms
      message_cost: 200us
      ability_low: 20
      roles: [{ skill: build, needs: 100, least: 10 }]
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 20Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 1, every: 1s }
stop_at: 10s
checks: [tree, { completion: { within: 5s, failed_most: 0 } }, assignment_certificate, capacity, prediction]
