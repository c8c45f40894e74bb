title: spares replace two of three workers in time
agents:
  - { group: member, count: 9, stack: [hierarchy_member], hierarchy_member: { staffing: fewest, electors: 1 } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 12, work: 1Gf }, deadline: 5s, expire: false }
    workload: { requests: 1 }
faults: [{ behaviour: crash, agents: "member[2..3]", at: 1500ms }]
checks: [{ completion: { within: 5s } }]
