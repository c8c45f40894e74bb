# Jobs of one kind and of another come in turn, each of which would be done sooner by another organisation.
title: jobs of two kinds in turn
seed: 7
platform: { star: { hosts: 23, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member:
      structure: flat
      switch_roles: false  # otherwise the root never divides the roles anew
      calm: 8s
      profiles: [{ first: 0, count: 11, abilities: [70, 80, 20] }, { first: 11, count: 10, abilities: [70, 20, 80] }]
      roles: [{ skill: build, needs: 60, least: 40 }, { skill: test, needs: 60, least: 40 }]
  - { group: builder, count: 1, stack: [job_owner], job_owner: { job: { tasks: 40, kinds: 1, work: 50Mf } }, workload: { requests: 4, every: 4s } }
  - group: tester
    count: 1
    stack: [job_owner]
    job_owner:
      job:
        graph:
          [{ work: 200Mf, kind: 1 }, { work: 200Mf, kind: 1 }, { work: 200Mf, kind: 1 }, { work: 200Mf, kind: 1 }, { work: 200Mf, kind: 1 },
           { work: 200Mf, kind: 1 }, { work: 200Mf, kind: 1 }, { work: 200Mf, kind: 1 }, { work: 200Mf, kind: 1 }, { work: 200Mf, kind: 1 }]
    workload: { requests: 4, every: 4s, start: 2s }
stop_at: 20s
checks: [completion, { reorganisations: { calm: 8s } }]
