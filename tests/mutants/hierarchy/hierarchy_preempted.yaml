title: tasks of 60 s on workers that are preempted every 30 s on average
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { structure: flat, heartbeat: 2s, electors: 1 } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 5, work: 60Gf } }
    workload: { requests: 1 }
faults: [{ behaviour: churn, agents: "member[1..6]", up: 30s, down: 10s, state: lost }]
