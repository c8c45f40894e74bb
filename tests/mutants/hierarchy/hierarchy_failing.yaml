title: a task fails just before a second one ends, and long before a third
platform: { star: { latency: 20ms } }
agents:
  - { group: member, count: 4, stack: [hierarchy_member], hierarchy_member: { on_failure: stop_job } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { graph: [{ work: 1Gf, fails: 100%, attempts: 1 }, { work: 1020Mf }, { work: 5Gf }] } }
    workload: { requests: 1 }
  - { group: late, stack: [job_owner], job_owner: { job: { tasks: 1 } }, workload: { requests: 1, start: 2s } }
checks: [completion, { job_stop: { within: 1s } }]
