# loses state: member
# transfers data: member
title: a hierarchy with direct data
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { structure: tree, span: 2, data: direct } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 12, layers: 3, work: 20Mf, bytes: 100kB } },
      workload: { requests: 2, every: 10s } }
stop_at: 15s
checks: [tree, role_holder, job_finality, capacity, { completion: { within: 9s, failed_most: 0 } }]
