title: a root that verifies the results in its bundles keeps its office
agents:
  - { group: member, count: 200, stack: [hierarchy_member], handling: 1ms }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 1000, work: 100Mf } }, workload: { requests: 1 } }
crypto: { sign: 50us, verify: 500us }
expect:
  values:
    outcome.hierarchy.elections: 0
