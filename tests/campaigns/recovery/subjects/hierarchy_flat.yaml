# loses state: member
title: a hierarchy
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 4, stack: [hierarchy_member], hierarchy_member: { structure: flat } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 4, work: 20Mf } },
      workload: { requests: 2, every: 10s } }
stop_at: 15s
checks: [tree, role_holder, job_finality, capacity, { completion: { within: 9s } }]
