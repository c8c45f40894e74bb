# A given chart of two teams, while members fail and return to their places.
x-components: [hierarchy_member, job_owner]
platform: { star: { latency: 1ms } }
agents:
  - group: member
    count: 6
    stack: [hierarchy_member]
    hierarchy_member:
      chart: [{ manager: 0, reports: [1, 3] }, { manager: 1, reports: [4] }, { manager: 3, reports: [2, 5] }]
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 6, layers: 2, work: 50Mf } }
    workload: { requests: 4, every: 500ms }
explore: { schedules: 3000, crashes: { member: 1 }, lost_state: [member] }
expect: { verdict: pass }
