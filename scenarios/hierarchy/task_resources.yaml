# Tasks need several cores, much memory or a rare skill. The root has the only large memory and the only ability to sign, so it
# executes those tasks itself. The scheduler `least_loaded` chooses the workers of the others, and one worker crashes.
title: the root executes the tasks that no worker can
seed: 7
platform: { star: { hosts: 6, cores: 2 } }
agents:
  - group: member
    count: 5
    stack: [hierarchy_member]
    hierarchy_member:
      structure: flat
      scheduler: least_loaded
      all_cores: true
      window: 1
      memory: 1GB
      roles: [{ skill: build }, { skill: sign }]
      profiles: [{ first: 0, abilities: [100, 100, 100], memory: 8GB }, { first: 1, count: 4, abilities: [60, 100, 0] }]
  - group: owner
    stack: [job_owner]
    job_owner:
      job:
        graph:
          - { work: 800Mf }
          - { work: 600Mf, cores: 2 }
          - { work: 600Mf, cores: 2 }
          - { work: 500Mf, cores: 2 }
          - { work: 500Mf, cores: 2 }
          - { work: 200Mf, memory: 4GB }
          - { work: 100Mf, skill: sign, after: [1] }
    workload: { requests: 3, every: 100ms }
faults: [{ behaviour: crash, agents: "member[4]", at: 300ms }]
expect:
  values:
    outcome.hierarchy.job_ends.completed: 3
    outcome.hierarchy.load_distribution.workers: 5
    "outcome.hierarchy.unassigned_roles[0].fallback": root
