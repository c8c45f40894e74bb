title: a held result leaves at the end of the gap, although a long task gives its manager no further input
agents:
  - group: member
    count: 5
    stack: [hierarchy_member]
    handling: 5ms
    hierarchy_member: { chart: [{ manager: 0, reports: 1 }, { manager: 1, reports: 2..4 }], heartbeat: 0s, scheduler: least_loaded }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { graph: [{ work: 2Gf }, { work: 1Mf }, { work: 1Mf }, { work: 1Gf, after: [1, 2] }] } }
    workload: { requests: 1 }
expect:
  values:
    outcome.hierarchy.jobs[0].measured.makespan_ns: "< 2100ms"
