# When does a tree beat a flat master? Each member needs 1 ms for an input, and has five tasks of 100 ms.
title: a flat master against a tree
scenario:
  agents:
    - { group: member, count: 100, stack: [hierarchy_member], handling: 1ms }
    - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 500, work: 100Mf } }, workload: { requests: 1 } }
designs:
  flat: { agents.member.hierarchy_member.structure: flat }
  tree: {}
parameters:
  - zip:
      agents.member.count: [100, 300, 1000, 3000, 10000]
      agents.owner.job_owner.job.tasks: [500, 1500, 5000, 15000, 50000]
repetitions: 1
metrics:
  makespan: median(outcome.hierarchy.jobs[].measured.makespan_ns)
labels: { count: members }
figures:
  - x: { of: count, log: true }
    y: { of: makespan, log: true }
