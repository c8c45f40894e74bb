# A plan creates searches, which can fail or create further ones. A report waits for all of them, and its reviewer returns it
# to its author until it is accepted.
title: a job creates tasks and is reviewed
seed: 6
agents:
  - { group: member, count: 6, stack: [hierarchy_member] }
  - group: owner
    stack: [job_owner]
    job_owner:
      job:
        attempts: 8
        types: [{ name: search, work: 300Mf, fails: 20%, creates: [{ count: 2, probability: 30% }] }]
        graph:
          - { name: plan, work: 200Mf, creates: [{ type: search, count: 6 }] }
          - { name: report, work: 500Mf, after: [0], review: { work: 200Mf, accept: 40% } }
    workload: { requests: 1 }
