title: a tree of 100 members relieves its root
agents:
  - { group: member, count: 100, stack: [hierarchy_member], handling: 1ms, hierarchy_member: { span: 10 } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 500, work: 100Mf } }, workload: { requests: 1 } }
expect:
  values:
    outcome.hierarchy.jobs[0].measured.makespan_ns: "< 660ms"
