title: all electors lose their state between two jobs
agents:
  - { group: member, count: 9, stack: [hierarchy_member] }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 6, work: 50Mf } }
    workload: { requests: 2, every: 8s }
faults: [{ behaviour: crash_recover, agents: "member[0..2]", at: 3s, lasts: 1s, state: lost }]
