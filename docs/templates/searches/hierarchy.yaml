# A tree with two levels of managers serves two owners, while members fail and the root is replaced.
x-components: [hierarchy_member, job_owner, adaptive]
platform: { star: { latency: 1ms } }
agents:
  - { group: member, count: 5, stack: [hierarchy_member], hierarchy_member: { span: 2, window: 1, scheduler: adaptive } }
  - group: owner
    count: 2
    stack: [job_owner]
    job_owner: { job: { tasks: 4, layers: 2, work: 50Mf } }
    workload: { requests: 3, every: 500ms }
explore: { schedules: 9000, crashes: { member: 1 }, lost_state: [member] }
expect: { verdict: pass }
