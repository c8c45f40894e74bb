title: the electors refuse the ten profiles that a collector has altered, so the first tree lacks its block
agents:
  - { group: member, count: 100, stack: [hierarchy_member], handling: 1ms }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 10, work: 100Mf } }, workload: { requests: 1 } }
faults:
  - { behaviour: false_collector, agents: "member[19]" }
stop_at: 600ms
checks: [completion]
expect:
  values:
    outcome.hierarchy.structure.members: 90
