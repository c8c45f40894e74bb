title: a repeated offer reaches the root after the end of its job
seed: 1
platform: { star: { hosts: 5 } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 3, work: 200Mf }, retry: 100ms }, workload: { requests: 1 } }
faults:
  - { link: slow, senders: owner, by: 1s, from: 50ms }
stop_at: 3s
checks: [job_finality]
