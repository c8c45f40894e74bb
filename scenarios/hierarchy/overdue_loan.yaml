# A team leader borrows tasks from its peers, and a partition then separates it from them. The lenders take the overdue loans
# back, and have their own workers execute them.
title: team leaders take overdue loans back
seed: 63
agents:
  - group: member
    count: 13
    stack: [hierarchy_member]
    hierarchy_member: { structure: teams, span: 3, electors: 1, enforce_deadlines: true }
  - group: owner
    stack: [job_owner]
    job_owner: { electors: 1, job: { tasks: 90, work: 200Mf, spread: 80%, uncertainty: 50%, bytes: 1MB } }
    workload: { requests: 1 }
faults: [{ link: partition, between: ["member[6]", ["member[4]", "member[8]"]], from: 2200ms, until: 9s }]
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.tasks_exchanged: ">= 5"
    metrics.messages_by_kind.hierarchy_recall: 2
