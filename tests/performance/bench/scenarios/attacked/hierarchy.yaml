title: a hierarchy executes six jobs with one task for each member
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: member, count: 1000, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 1000 } }, workload: { requests: 6, every: 5s } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: misreport, agents: member, count: 5% }
  - { behaviour: report_twice, agents: member, count: 5% }
