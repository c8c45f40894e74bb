# The root loses its state and returns before anybody has replaced it. It listens for a successor before it calls an election.
# Later the other electors restart with their state, one of them while it has no root.
title: electors restart with and without their state
seed: 7
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { span: 2, election: bully } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 40, work: 500Mf } }
    workload: { requests: 1 }
faults:
  - { behaviour: crash_recover, agents: "member[0]", at: 500ms, until: 550ms, state: lost }
  - { behaviour: crash_recover, agents: "member[0]", at: 600ms, until: 650ms }
  - { behaviour: crash_recover, agents: "member[1..2]", at: 3s, until: 3050ms }
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.leaders_elected: 1
    outcome.hierarchy.designs: 2
