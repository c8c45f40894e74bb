# loses state: member
title: a hierarchy with two roles, on several cores
seed: 1
platform: { star: { hosts: 16, latency: 500us, cores: 2 } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { structure: flat, all_cores: true, election: ring, fallback: report,
      roles: [{ skill: a }, { skill: b, most: 1 }] } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 12, kinds: 2, work: 20Mf } },
      workload: { requests: 2, every: 10s } }
stop_at: 15s
checks: [tree, role_holder, job_finality, capacity, { completion: { within: 9s, failed_most: 0 } }]
