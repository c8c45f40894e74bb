# A partition hides the root, and the bully algorithm elects a second one, which crashes. The members that have obeyed it refuse
# the first root's charters, and tell it of the later term. It steps down, and is elected for a still later one.
title: a root learns of a successor that has crashed
seed: 7
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { structure: flat, electors: 2, election: bully } }
  - group: owner
    stack: [job_owner]
    job_owner: { electors: 2, job: { tasks: 60, work: 500Mf } }
    workload: { requests: 1 }
faults:
  - { link: partition, between: [["member[0]", "member[6]"], "member[1..5]"], from: 500ms, until: 2s }
  - { behaviour: crash, agents: "member[1]", at: 1900ms }
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.leaders_elected: 2
    metrics.messages_by_kind.hierarchy_superseded: 4
