# A workflow of one's own: the tasks, their run times and the sizes of their files come from another tool's file. Two of the
# programs in it take a skill that not everybody has; whatever else there is to do is done by anybody.
title: a job from a WfCommons workflow file
seed: 7
platform: { star: { hosts: 7, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 6
    stack: [hierarchy_member]
    hierarchy_member:
      structure: flat
      roles: [{ skill: write }, { skill: set }]
      profiles: [{ first: 0, count: 4, abilities: [80, 90, 10] }, { first: 4, count: 2, abilities: [60, 10, 90] }]
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { file: newspaper.json } }
    workload: { requests: 1 }
stop_at: 20s
checks: [tree, { completion: { within: 15s, failed_most: 0 } }, assignment_certificate, capacity, { prediction: { error: 10% } }]
