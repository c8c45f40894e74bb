# A static schedule names the worker of each task in advance. So the root has each large result sent to the workers of its
# successors as soon as it exists. A task that needs only a small part of a result gets it with its order instead.
title: a static schedule sends results ahead to their successors
seed: 7
agents:
  - { group: member, count: 4, stack: [hierarchy_member], hierarchy_member: { structure: flat, scheduler: heft, data: direct } }
  - group: owner
    stack: [job_owner]
    job_owner:
      job:
        graph:
          - { work: 200Mf, bytes: 1MB }
          - { work: 400Mf, bytes: 1MB }
          - { work: 300Mf, bytes: 1MB, after: [0, 1] }
          - { work: 300Mf, bytes: 1MB, after: [0, 1] }
          - { work: 200Mf, after: [0, 1], takes: [1kB, 1MB] }
          - { work: 100Mf, after: [2, 3, 4], takes: [4kB, 4kB, 1kB] }
          - { work: 90Mf, after: [2, 3, 4], takes: [4kB, 4kB, 1kB] }
          - { work: 80Mf, after: [2, 3, 4], takes: [4kB, 4kB, 1kB] }
          - { work: 70Mf }
          - { work: 60Mf, after: [8] }
          - { work: 50Mf, after: [2], takes: [1kB] }
    workload: { requests: 1 }
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    metrics.messages_by_kind.hierarchy_fetch: 3
    metrics.messages_by_kind.hierarchy_locate: 2
