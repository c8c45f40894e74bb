title: a job expires long before its tasks would end
seed: 1
platform: { star: { hosts: 5 } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 3, work: 20Gf }, deadline: 1s }, workload: { requests: 1 } }
stop_at: 4s
checks: [{ job_stop: { within: 1s } }]
