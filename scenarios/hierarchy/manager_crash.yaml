# A manager crashes in the middle of a job. Its reports and the root miss its heartbeats; the root moves one of its reports up,
# has only that branch told, learns what is under way there, and gives the rest to others.
title: a subordinate replaces a crashed manager
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, latency: 1ms, message_cost: 200us }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 200Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
faults:
  - { behaviour: crash, agents: "member[17]", at: 800ms }
stop_at: 20s
checks: [{ tree: { orphaned: 1s } }, { completion: { within: 6s, failed_most: 0 } }, assignment_certificate, capacity, prediction]
