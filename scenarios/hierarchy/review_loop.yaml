# A plan creates searches, and a search may create further ones. A report waits for all of them, and its reviewer returns
# it to its author until it is accepted. The root crashes meanwhile, and its successor continues the same job.
title: a job that creates tasks and is reviewed
seed: 6
platform: { star: { hosts: 7 } }
agents:
  - group: member
    count: 6
    stack: [hierarchy_member]
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner:
      job:
        attempts: 8
        types:
          - name: search
            work: 300Mf
            variation: { distribution: lognormal, sigma: 0.5 }
            fails: 20%
            creates: [{ count: 2, probability: 30% }]
        graph:
          - { name: plan, work: 200Mf, creates: [{ type: search, count: 6 }] }
          - { name: report, work: 500Mf, after: [0], review: { work: 200Mf, accept: 40% } }
    workload: { requests: 1 }
faults:
  - { behaviour: crash, agents: "member[0]", at: 1s }
stop_at: 15s
checks: [{ completion: { within: 15s, failed_most: 0 } }, role_holder, prediction]
