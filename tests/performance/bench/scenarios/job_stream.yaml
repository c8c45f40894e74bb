title: 500 members work on a stream of 20 jobs, and one crashes
seed: 1
platform: { star: { hosts: 501, latency: 5ms } }
agents:
  - { group: member, count: 500, stack: [hierarchy_member] }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 500, layers: 3, work: 500Mf, spread: 50% } }
    workload: { requests: 20, every: 1s, arrivals: poisson }
faults: [{ behaviour: crash, agents: "member[1]", at: 3s }]
stop_at: 30s
checks: [tree, completion]
