# loses state: member
# transfers data: member
title: teams that exchange tasks with data
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { structure: teams, election: bully } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 24, layers: 2, work: 20Mf, spread: 90%, bytes: 10kB } },
      workload: { requests: 2, every: 10s } }
stop_at: 15s
checks: [tree, role_holder, job_finality, capacity, { completion: { within: 9s, failed_most: 0 } }]
