# The work of a task has no upper bound, and two teams lend each other tasks. A worker that executes nothing keeps tasks until they
# are overdue. Their size is unknown, so each overdue copy extends the next deadline. The root restarts while inputs travel.
title: tasks of unknown size become overdue in teams
seed: 7
agents:
  - group: member
    count: 9
    stack: [hierarchy_member]
    hierarchy_member: { structure: teams, enforce_deadlines: true, speculate: false }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 60, layers: 2, work: 100Mf, bytes: 500kB, variation: { distribution: lognormal } } }
    workload: { requests: 1 }
faults:
  - { behaviour: claim_and_idle, agents: "member[5]" }
  - { behaviour: crash_recover, agents: "member[0]", at: 600ms, until: 620ms }
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.tasks_exchanged: 6
    outcome.hierarchy.waste.repeated_executions: 2
    outcome.hierarchy.waste.accusations: 0
