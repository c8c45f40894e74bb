title: a cluster with 8,000 cores executes 6,400 long tasks
platform: { star: { latency: 200us, cores: 8 } }
agents:
  - { group: member, count: 1000, stack: [hierarchy_member], hierarchy_member: { heartbeat: 10s } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 6400, work: 30Gf, spread: 80% } }, workload: { requests: 1 } }
