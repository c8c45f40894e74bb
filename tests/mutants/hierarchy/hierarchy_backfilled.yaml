title: of two long tasks only one fits into the spare cores, although both would end in time
platform: { star: { cores: 8 } }
agents:
  - { group: member, count: 2, stack: [hierarchy_member], hierarchy_member: { scheduler: backfill } }
  - group: owner
    stack: [job_owner]
    job_owner:
      job:
        graph:
          - { name: running, priority: 3, cores: 5, work: 5Gf }
          - { name: reserved, priority: 2, cores: 6, work: 6Gf }
          - { name: backfilled, priority: 1, cores: 2, work: 6Gf, actual_work: 1Gf }
          - { name: waiting, work: 3Gf, actual_work: 500Mf }
    workload: { requests: 1 }
expect:
  values:
    "outcome.hierarchy.jobs[0].tasks[3].started_ns": ">= 500000000"
