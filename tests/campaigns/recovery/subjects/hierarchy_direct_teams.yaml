# loses state: member
# transfers data: member
# The restarts that the test injects are too short to replace the root, so an outage does that before the new work.
# One team is not changed by it. Its workers must still ask the new root for their inputs.
title: teams with direct data
seed: 1
platform: { star: { hosts: 8, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { structure: teams, data: direct } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 9, layers: 3, work: 20Mf, bytes: 50kB } },
      workload: { requests: 2, every: 10s } }
outages: [{ host: host-0, at: 4s, until: 6s }]
stop_at: 15s
checks: [tree, role_holder, job_finality, capacity, { completion: { within: 3s, failed_most: 0 } }]
