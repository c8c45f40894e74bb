title: all families
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: member
    count: 3
    stack: [exactly_once, committed, auctioned, hierarchy_member]
    auctioned: { auctioneer: { bidders: contractor } }
    committed: { messages: [award], consensus_client: { replicas: board } }
  - group: contractor
    count: 2
    stack: [exactly_once, committed, bidder]
    committed: { messages: [award], consensus_client: { replicas: board } }
  - { group: board, count: 4, stack: [exactly_once, pbft] }
  - { group: owner, count: 1, stack: [exactly_once, job_owner], job_owner: { job: { tasks: 1, work: 20Mf } },
      workload: { requests: 2, every: 10s } }
stop_at: 12s
checks: [role_holder, job_finality, auction_holders, agreement, total_order, commitment, { completion: { within: 9s } }]
