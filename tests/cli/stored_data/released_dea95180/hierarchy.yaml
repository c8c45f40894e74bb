edition: 2
agents:
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 4, work: 100Mf } }, workload: { requests: 1 } }
  - { group: member, count: 5, stack: [hierarchy_member] }
stop_at: 20s
