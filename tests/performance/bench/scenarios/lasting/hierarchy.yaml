include: regions.yaml
title: members execute a job of 500 tasks every five seconds
crypto: { sign: 25us, verify: 60us }
agents:
  - { group: member, count: 1000, stack: [hierarchy_member], handling: 5us }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 500, layers: 3, work: 5Gf, spread: 50%, bytes: 1kB } }
    workload: { arrivals: poisson, rate: 0.2/s, duration: 60s }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: member, count: 3%, at: 15s }
  - { behaviour: omit, agents: member, count: 2%, sends: 20% }
  - { behaviour: delay, agents: member, count: 2%, by: 10ms, spread: 200ms }
  - { behaviour: misreport, agents: member, count: 3% }
