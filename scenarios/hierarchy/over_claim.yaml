# Two workers that can hardly build say that they can. They are chosen; the root compares what they take with what they should,
# believes what it sees, and gives them what they can do or nothing.
title: workers that overstate their capabilities are detected
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member:
      structure: tree
      span: 4
      latency: 1ms
      message_cost: 200us
      roles: [{ skill: build, needs: 80, least: 40 }]
      profiles:
        - { first: 0, count: 21, abilities: [80, 80] }
        - { first: 12, count: 2, abilities: [10, 15] }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 100Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
faults:
  - { behaviour: over_claim, agents: "member[12..13]" }
stop_at: 20s
checks: [tree, { completion: { within: 8s, failed_most: 0 } }, assignment_certificate, capacity, prediction]
