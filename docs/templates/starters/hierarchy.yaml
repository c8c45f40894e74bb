# Members elect a root, which arranges them in a tree and delegates tasks. Each request is one job.
platform: { star: { latency: 5ms } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { span: 4 }   # subordinates of each manager
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 40, layers: 2, work: 100Mf } }
    workload: { rate: 1/s, duration: 8s }
faults:   # the first three members elect the root, so two of them must stay up
  - { behaviour: crash, agents: "member[leader]", at: 2s }
  - { behaviour: crash, agents: "member[3..20]", count: 2, at: 4s }
  - { link: loss, probability: 1% }
