title: one job completes, and another expires long before its tasks would end
seed: 1
platform: { star: { hosts: 6 } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - { group: early, count: 1, stack: [job_owner], job_owner: { job: { tasks: 3, work: 1Mf } }, workload: { requests: 1 } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 3, work: 20Gf }, deadline: 1s },
      workload: { requests: 1, start: 500ms } }
stop_at: 4s
checks: [{ job_stop: { within: 1s } }]
