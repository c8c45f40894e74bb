# An auction against a hierarchy: the same tasks and the same 8 workers, some of which crash. The hierarchy has a ninth member
# as its root, which never crashes, as the auctioneer does not.
title: an auction against a hierarchy under crashes
scenario:
  platform: { star: { latency: 5ms } }
  agents:
    - group: owner
      stack: [auctioneer]
      auctioneer: { bidders: worker, mechanism: confirmed_contract_net, tasks: [{ name: task, operations: 200Mf, reserve: 100 }] }
      workload: { arrivals: poisson, rate: 10/s, requests: 100 }
    - { group: worker, count: 8, stack: [bidder] }
  faults:
    - { behaviour: crash, agents: worker, count: 1, at: 3s }
designs:
  auction: {}
  hierarchy:
    agents.owner.stack: [job_owner]
    agents.owner.job_owner: { members: worker, job: { tasks: 1, work: 200Mf } }
    agents.worker: { group: worker, count: 9, stack: [hierarchy_member] }
    faults[0].agents: "worker[1..8]"
parameters:
  - grid: { "faults[0].count": [0, 1, 2, 4] }
repetitions: 20
metrics:
  latency: performance.latency_ns.mean
  completed: performance.completed_share
  messages: performance.messages_per_unit
labels: { count: crashed workers, latency: mean latency, completed: completed tasks, messages: messages per task }
