# A manager gives everything to one of its reports. All is done, but later. At the end of each job the root compares what the workers
# of each team have done: one much, the others nothing. After the second job, the manager has to go.
title: a manager that favours one subordinate is removed
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, latency: 1ms, message_cost: 200us }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 200Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
faults:
  - { behaviour: favour, agents: "member[17]" }
stop_at: 20s
checks: [{ tree: { orphaned: 2s } }, { completion: { within: 8s, failed_most: 0 } }, assignment_certificate, capacity, { role_holder: { exclusive: true } }]
expect:
  verdict: pass
  values: { "outcome.hierarchy.accusations[0].offence": work for one report only, "outcome.hierarchy.accusations[0].agent": "member[17]" }
