# The members of a hierarchy sell long tasks to two bidders, so some sales wait in a queue. The owner cancels the job, and the
# members withdraw the sales that wait as well as those under contract.
title: a cancelled job withdraws its waiting sales
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 6, work: 30Gf }, cancel_after: 2s }
    workload: { requests: 1 }
  - { group: member, count: 5, stack: [auctioned, hierarchy_member], hierarchy_member: { structure: flat } }
  - { group: bidder, count: 2, stack: [bidder] }
stop_at: 20s
checks: [auction_holders]
expect:
  values: { outcome.auction.awards: 2, work.auctioned_tasks.cancelled: 4 }
