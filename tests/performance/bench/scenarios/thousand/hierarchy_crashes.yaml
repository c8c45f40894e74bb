include: regions.yaml
title: 1,000 members, of which 10% crash, execute a job of 200 tasks every 2 s over TCP
network: { transport: tcp }
agents:
  - { group: member, count: 1000, stack: [hierarchy_member] }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 200, layers: 3, work: 500Mf } }
    workload: { every: 2s, duration: 10s }
faults:
  - { link: loss, probability: 1% }
  - { behaviour: crash, agents: member, count: 5%, at: 3s }
  - { behaviour: crash_recover, agents: member, count: 5%, at: 5s, until: 9s, state: lost }
