# A second group runs the protocol, and also sends its messages to any agent. So members get messages from strangers,
# for unknown jobs, and for a role that they do not have. A member that obeys a stranger repeats a task.
python: [../unison.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: outsider, count: 3, stack: [unison] }
  - { group: member, count: 4, stack: [unison] }
  - group: owner
    stack: [job_owner]
    job_owner: { electors: 1, job: { tasks: 20, layers: 4, work: 20Mf } }
    workload: { requests: 2, every: 100ms }
  - group: outside_owner
    stack: [job_owner]
    job_owner: { members: outsider, electors: 1, job: { tasks: 20, layers: 4, work: 20Mf } }
    workload: { requests: 2, every: 100ms }
faults:
  - { behaviour: replay, agents: outsider, of: sent, to: anyone, probability: 100% }
checks: [{ completion: { failed_most: 0 } }]
expect: { verdict: pass, values: { instances.member.outcome.hierarchy.waste.repeated_executions: 0 } }
