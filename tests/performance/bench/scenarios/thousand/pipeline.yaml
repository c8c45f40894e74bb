include: regions.yaml
title: 100 members sell a job of 25 tasks every 5 s for 20 s to 900 contractors; 100 agents are faulty
agents:
  - group: owner
    count: 1
    stack: [exactly_once, fifo, job_owner]
    job_owner: { job: { tasks: 25, layers: 2, work: 500Mf } }
    workload: { every: 5s, duration: 20s }
  - group: member
    count: 100
    stack: [exactly_once, fifo, committed, auctioned, hierarchy_member]
    auctioned: { auctioneer: { bidders: contractor } }
    committed: { messages: [award], consensus_client: { replicas: board } }
  - group: contractor
    count: 900
    stack: [exactly_once, fifo, committed, bidder]
    committed: { messages: [award], consensus_client: { replicas: board } }
  - { group: board, count: 4, stack: [exactly_once, fifo, pbft] }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: crash, agents: contractor, count: 45, at: 3s }
  - { behaviour: no_show, agents: contractor, count: 44 }
  - { behaviour: report_twice, agents: member, count: 10 }
  - { behaviour: two_faced, agents: "board[3]" }
