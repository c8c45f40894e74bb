title: one task crashes each worker that starts it
agents:
  - { group: member, count: 6, stack: [hierarchy_member], hierarchy_member: { worker_loss_limit: 2, electors: 1 } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 30, work: 1Gf } }, workload: { requests: 1 } }
faults:
  - { behaviour: crash, agents: "member[1..5]", after: { kinds: [task_started], when: { fields: { task: 0 } }, wait: 100ms } }
checks: [{ completion: { within: 12s, failed_most: 1 } }]
