title: the loads that managers report after a redesign during a job do not depose the root
agents:
  - { group: member, count: 400, stack: [hierarchy_member], handling: 2ms }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 4000, work: 100Mf } }, workload: { requests: 1 } }
faults:
  - { behaviour: crash, agents: "member[3..399]", count: 40, at: 500ms }
expect:
  values:
    outcome.hierarchy.elections: 0
