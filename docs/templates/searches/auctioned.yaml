# The members of a hierarchy sell their tasks.
x-components: [auctioned, least_loaded]
platform: { star: { latency: 1ms } }
agents:
  - group: member
    count: 3
    stack: [auctioned, hierarchy_member]
    auctioned: { auctioneer: { bidders: seller, busy_wait: 2s } }
    hierarchy_member: { scheduler: least_loaded }
  - { group: seller, count: 2, stack: [bidder] }
  - group: owner
    count: 2
    stack: [job_owner]
    job_owner: { job: { tasks: 2, work: 20Mf } }
    workload: { requests: 3, every: 500ms }
explore: { schedules: 5000 }
expect: { verdict: pass }
