title: the contractors of four waiting jobs crash, so the sales of their tasks fail once
agents:
  - group: member
    count: 7
    stack: [auctioned, hierarchy_member]
    auctioned: { auctioneer: { bidders: contractor, reawards: 0 } }
    hierarchy_member: { on_failure: stop_job }
  - { group: contractor, count: 6, stack: [bidder] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 1, work: 1Gf } }, workload: { requests: 1 } }
  - group: backlog
    stack: [job_owner]
    job_owner: { job: { tasks: 1, work: 2Gf } }
    workload: { requests: 4, every: 10ms, start: 2s }
faults:
  - { behaviour: crash_recover, agents: contractor, at: 3s, lasts: 500ms }
checks: [completion]
