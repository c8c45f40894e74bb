agents:
  - { group: owner, stack: [exactly_once, job_owner], job_owner: { job: { tasks: 2, work: 100Mf } }, workload: { requests: 1 } }
  - group: member
    count: 3
    stack: [exactly_once, committed, auctioned, hierarchy_member]
    auctioned: { auctioneer: { bidders: contractor, mechanism: confirmed_contract_net } }
    committed: { messages: [award], consensus_client: { replicas: board } }
  - { group: contractor, count: 2, stack: [exactly_once, committed, bidder], committed: { messages: [award], consensus_client: { replicas: board } } }
  - { group: board, count: 4, stack: [exactly_once, pbft] }
