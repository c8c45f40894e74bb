title: a repeated offer reaches the root of a tree with bundles after the end of its job
agents:
  - { group: member, count: 7, stack: [hierarchy_member], handling: 1ms, hierarchy_member: { span: 2, speculate: false } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 4, work: 200Mf }, retry: 100ms }, workload: { requests: 1 } }
faults:
  - { link: slow, senders: owner, by: 1s, from: 50ms }
stop_at: 3s
checks: [job_finality]
