# Four workers each need the 20 MB that a first task has made. The link of one drops to 10 Mbps, so that takes 16 s.
title: a worker with a slow link makes a job late
platform: { star: { latency: 5ms } }
agents:
  - group: member
    count: 5
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, speculate: false, rebalance: false }
  - group: owner
    stack: [job_owner]
    job_owner:
      job:
        graph:
          - { name: prepare, work: 10Mf, bytes: 20MB }
          - { work: 1Gf, after: [prepare] }
          - { work: 1Gf, after: [prepare] }
          - { work: 1Gf, after: [prepare] }
          - { work: 1Gf, after: [prepare] }
    workload: { requests: 1 }
faults: [{ link: bandwidth, agents: "member[3]", limit: 10Mbps, from: 1ms }]
checks: [{ completion: { within: 5s } }]
expect:
  because: the slow worker's input takes 16 s, and the bound is 5 s
  checks: { completion: fail }
