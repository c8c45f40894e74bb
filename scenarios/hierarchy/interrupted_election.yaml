# The first root is cut off before it has an organisation, and steps down when its lease ends. Another elector restarts while it
# is a candidate, and calls its election again.
title: a restart interrupts an election
seed: 7
agents:
  - { group: member, count: 5, stack: [hierarchy_member] }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 8, work: 200Mf } }
    workload: { requests: 1, start: 600ms }
faults:
  - { link: partition, between: ["member[0]", "member[1..4]"], until: 1500ms }
  - { behaviour: crash_recover, agents: "member[1]", at: 360ms, until: 380ms }
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.elections: 4
    outcome.hierarchy.leaders_elected: 1
