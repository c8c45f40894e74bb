title: 21 members execute one job
seed: 1
platform: { star: { hosts: 22 } }
agents:
  - { group: member, count: 21, stack: [hierarchy_member] }
  - { group: client, count: 1, stack: [job_owner], job_owner: { job: { tasks: 30, layers: 3, work: 1Gf } }, workload: { requests: 1, every: 5s, arrivals: poisson } }
stop_at: 10h
checks: [tree, completion, role_holder]
