# Only the root is able to review, so it executes those tasks itself. A member that can do neither role registers again after a
# restart, and is declined.
title: the root executes the tasks of a role that no worker can hold
seed: 7
agents:
  - group: member
    count: 5
    stack: [hierarchy_member]
    hierarchy_member:
      structure: flat
      electors: 1
      roles: [{ skill: build }, { skill: review }]
      profiles:
        - { first: 0, abilities: [80, 80, 80] }
        - { first: 1, count: 3, abilities: [80, 80, 0] }
        - { first: 4, abilities: [80, 0, 0] }
  - group: owner
    stack: [job_owner]
    job_owner: { electors: 1, job: { tasks: 12, kinds: 2, work: 200Mf } }
    workload: { requests: 1 }
faults: [{ behaviour: crash_recover, agents: "member[4]", at: 300ms, until: 400ms, state: lost }]
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    "outcome.hierarchy.unassigned_roles[0].fallback": root
    "outcome.hierarchy.unassigned_agents[0]": "member[4]"
