# What the sweeps of hierarchies start from: a thousand members, managers that take 200 us for each message, links of 1 ms. The job is
# small, so that what counts is how soon everybody is reached.
title: a small job for a thousand members
seed: 1
platform: { star: { hosts: 1001, latency: 500us, bandwidth: 10Gbps } }
agents:
  - group: member
    count: 1000
    stack: [hierarchy_member]
    hierarchy_member: { span: 4, electors: 1, heartbeat: 0s, latency: 1ms, message_cost: 200us }
    handling: 200us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { electors: 1, job: { tasks: 10, work: 1Mf } }
    workload: { requests: 1, every: 1s, start: 1s }     # after the root has processed all registrations
stop_at: 5s
checks: [tree, completion]
