include: regions.yaml
title: 1,000 members, of which 100 are Byzantine, execute a job of 200 tasks every second for 20 s
agents:
  - { group: member, count: 1000, stack: [hierarchy_member], hierarchy_member: { enforce_deadlines: true } }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 200, layers: 2, work: 1Gf, spread: 50% } }
    workload: { arrivals: poisson, rate: 1/s, duration: 20s }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: stall, agents: member, count: 2% }
  - { behaviour: claim_and_idle, agents: member, count: 2% }
  - { behaviour: misreport, agents: member, count: 2% }
  - { behaviour: report_twice, agents: member, count: 2% }
  - { behaviour: over_claim, agents: member, count: 2% }
