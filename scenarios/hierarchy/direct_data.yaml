# Large results go from worker to worker, and the root only knows where they lie. One worker restarts without its state, so it
# cannot deliver a result that the root expects from it. The root has that task computed again.
title: a worker loses a result that others need as an input
seed: 7
agents:
  - { group: member, count: 7, stack: [hierarchy_member], hierarchy_member: { structure: flat, data: direct } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 36, layers: 4, fan_in: 3, work: 200Mf, spread: 50%, uncertainty: 10%, bytes: 1MB } }
    workload: { requests: 1 }
faults: [{ behaviour: crash_recover, agents: "member[4]", at: 330ms, until: 340ms, state: lost }]
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.results_lost: 1
    metrics.messages_by_kind.hierarchy_data_lost: 1
