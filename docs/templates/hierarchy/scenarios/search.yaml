# Searches for a job that ends wrongly or never. The layer repairs losses. Once your protocol repeats the tasks that a restart
# has aborted, delete `without`.
platform: { star: { latency: 5ms } }
agents:
  - { group: member, count: 3, stack: [exactly_once, unison] }
  - group: owner
    count: 2
    stack: [exactly_once, job_owner]
    job_owner: { electors: 1, job: { tasks: 4, layers: 2, work: 20Mf } }
    workload: { requests: 3, every: 100ms }
stop_at: 10s
checks: [completion]
explore: { schedules: 1000, without: [restarts] }
expect: { verdict: pass }
