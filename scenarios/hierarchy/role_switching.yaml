# Workers may switch between two roles. Their manager prefers a worker that holds a task's role already, and lets a task of the
# worker's own role go first. It does not let the second job overtake the first, because the scenario states their order.
title: a manager keeps workers in their roles where it can
seed: 7
platform: { star: { hosts: 6, cores: 2 } }
agents:
  - group: member
    count: 5
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, all_cores: true, job_order: arrival, roles: [{ skill: build }, { skill: review }] }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 60, layers: 3, kinds: 2, work: 100Mf, spread: 80% } }
    workload: { requests: 2, every: 200ms }
expect:
  values:
    outcome.hierarchy.job_ends.completed: 2
    outcome.hierarchy.role_changes: 9
