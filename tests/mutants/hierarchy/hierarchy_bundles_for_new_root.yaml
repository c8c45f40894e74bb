title: the results that a tree repeats for a new root do not depose it
agents:
  - { group: member, count: 300, stack: [hierarchy_member], handling: 2ms, hierarchy_member: { span: 8 } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 1500, work: 100Mf } }, workload: { requests: 1 } }
faults:
  - { behaviour: crash, agents: "member[0]", at: 900ms }
stop_at: 5s
expect:
  values:
    outcome.hierarchy.elections: "< 3"
