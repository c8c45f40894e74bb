title: the members that a partition has cut off register again without deposing the root
agents:
  - { group: member, count: 400, stack: [hierarchy_member], handling: 5ms }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 10, work: 100Mf } }, workload: { requests: 1 } }
faults:
  - { link: partition, between: ["member[0..199]", "member[200..399]"], from: 2s, until: 10s }
stop_at: 25s
checks: [tree]
expect:
  values:
    outcome.hierarchy.elections: 0
