# A market, a hierarchy, and a hierarchy whose leaves sell its tasks in that market. Each gets the same tasks and 1,000 unequal
# workers at the same price, some of which crash after 10 s. The first 100 workers, which include the electors, never crash.
title: 1,000 unequal workers under an auction, a hierarchy and both
scenario:
  platform: { star: { latency: 5ms } }
  crypto: { signatures: modelled }
  agents:
    - group: owner
      stack: [auctioneer]
      auctioneer: { bidders: worker, invite: 20, tasks: [{ operations: 10Gf }] }
      workload: { arrivals: poisson, rate: 30/s, requests: 900 }
    - group: worker
      count: 1000
      stack: [bidder]
      host_speed: { distribution: lognormal, mean: 1Gf, shape: 0.5 }
      host_price: 0.4/h
  faults:
    - { behaviour: crash, agents: "worker[100..999]", count: 50, at: 10s }
designs:
  auction: {}
  hierarchy:
    agents.owner.stack: [job_owner]
    agents.owner.job_owner: { members: worker, job: { tasks: 1, work: 10Gf } }
    agents.worker.stack: [hierarchy_member]
  both:
    agents.owner.stack: [job_owner]
    agents.owner.job_owner: { members: member, job: { tasks: 1, work: 10Gf } }
    "agents[+]":
      group: member
      count: 11
      stack: [auctioned, hierarchy_member]
      hierarchy_member: { machine: { cores: 64, speed: 1Gf } }
      auctioned: { auctioneer: { bidders: worker, invite: 20 } }
      host_price: 0.4/h
    measure: jobs
parameters:
  - grid: { "faults[0].count": [50, 100, 150, 200] }
repetitions: 5
metrics:
  latency: performance.latency_ns.mean
  p99: performance.latency_ns.p99
  cost: performance.paid_per_unit * 1000
labels: { count: crashed workers, latency: mean latency, p99: 99th percentile, cost: "cost of 1,000 tasks" }
