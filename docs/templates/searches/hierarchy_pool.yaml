# An elastic pool backfills wide and narrow tasks, while members fail and the root is replaced.
x-components: [hierarchy_member, job_owner]
platform: { star: { latency: 1ms, cores: 2 } }
agents:
  - group: member
    count: 4
    stack: [hierarchy_member]
    hierarchy_member: { scheduler: backfill, elastic: { start_up: 100ms, keep_alive: 150ms } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { graph: [{ work: 90Mf }, { work: 100Mf, cores: 2 }, { work: 20Mf }, { work: 50Mf, after: [0] }] } }
    workload: { requests: 4, every: 500ms }
explore: { schedules: 3000, crashes: { member: 1 }, lost_state: [member] }
expect: { verdict: pass }
