title: four replayed jobs of 4,096 cores
seed: 1
platform: { star: { hosts: 66, cores: 64 } }
agents:
  - group: member
    count: 65
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, heartbeat: 0s, electors: 1, all_cores: true, window: 1, speculate: false }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { retry: 10h }
    workload: { replay: { file: wide_jobs.csv, jobs: true } }
stop_at: 10h
