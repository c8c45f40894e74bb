# Only two workers can review, and they are in different branches. One of them crashes. Its manager has no other worker for the
# reviews that wait there, so it returns them to the root, which gives them to the other branch.
title: a manager returns the tasks for which it has lost its last worker
seed: 7
agents:
  - group: member
    count: 7
    stack: [hierarchy_member]
    hierarchy_member:
      span: 2
      roles: [{ skill: build }, { skill: review }]
      profiles:
        - { first: 0, count: 3, abilities: [100, 0, 0] }
        - { first: 3, count: 2, abilities: [0, 100, 0] }
        - { first: 5, count: 2, abilities: [0, 0, 100] }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 40, kinds: 2, work: 200Mf } }
    workload: { requests: 1 }
faults: [{ behaviour: crash, agents: "member[6]", at: 500ms }]
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.reorganisations: 1
    outcome.hierarchy.fallbacks_executed: 0
