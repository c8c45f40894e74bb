# This must fail. As split_lease.yaml, but bully believes its failure detector: while the network is divided two roots act at once.
# The one that was cut off from nearly all others gives up and tells the owner so, who believes it, though the other one would have
# had the job done.
title: bully election under a partition
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, latency: 1ms, message_cost: 200us, electors: 5, election: bully }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { electors: 5, job: { tasks: 120, layers: 6, fan_in: 2, work: 300Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
faults:
  - { link: partition, between: ["member[0..1]", "member[2..20]"], from: 500ms, until: 3s }
heal_at: 3s
stop_at: 30s
checks: [{ tree: { orphaned: 3s } }, { completion: { within: 12s, failed_most: 0 } }, { role_holder: { exclusive: true } }]
expect:
  because: two roots act at once while the network is divided
  checks: { role_holder: fail }
