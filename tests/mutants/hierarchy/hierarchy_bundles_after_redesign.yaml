title: the loads that managers report after a redesign during a job do not depose the root
agents:
  - { group: member, count: 400, stack: [hierarchy_member], handling: 2ms, hierarchy_member: { span: 5 } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 4000, work: 100Mf } }, workload: { requests: 1 } }
faults:
  - { link: partition, between: ["member[0..99]", "member[100..399]"], until: 500ms }
stop_at: 8s
expect:
  values:
    outcome.hierarchy.elections: 0
