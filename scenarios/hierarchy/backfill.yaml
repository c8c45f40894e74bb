title: small tasks fill the cores beside tasks that need all memory, so both jobs take 40 s, and not 70 s as in a strict queue
platform: { star: { cores: 10 } }
agents:
  - group: member
    count: 2
    stack: [hierarchy_member]
    hierarchy_member: { scheduler: backfill, memory: 1GB, structure: flat, window: 1, electors: 2 }
  - group: large
    stack: [job_owner]
    job_owner: { job: { tasks: 4, work: 10Gf, memory: 1GB } }
    workload: { requests: 1 }
  - group: small
    stack: [job_owner]
    job_owner: { job: { tasks: 36, work: 10Gf } }
    workload: { requests: 1, start: 10ms }
