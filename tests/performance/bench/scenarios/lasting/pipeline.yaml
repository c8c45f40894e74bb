include: regions.yaml
title: 100 members sell their tasks to 900 contractors, and a board records the awards
crypto: { sign: 25us, verify: 60us }
agents:
  - group: owner
    stack: [exactly_once, fifo, job_owner]
    job_owner: { job: { tasks: 50, layers: 2, work: 2Gf, bytes: 1kB } }
    workload: { every: 15s, duration: 60s }
  - group: member
    count: 100
    stack: [exactly_once, fifo, committed, auctioned, hierarchy_member]
    handling: 5us
    auctioned: { auctioneer: { bidders: contractor } }
    committed: { messages: [award], consensus_client: { replicas: board } }
  - group: contractor
    count: 900
    stack: [exactly_once, fifo, committed, bidder]
    handling: 5us
    committed: { messages: [award], consensus_client: { replicas: board } }
  - { group: board, count: 7, stack: [exactly_once, fifo, pbft], handling: 5us }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: contractor, count: 3%, at: 5s }
  - { behaviour: omit, agents: contractor, count: 2%, sends: 20% }
  - { behaviour: delay, agents: contractor, count: 2%, by: 10ms, spread: 200ms }
  - { behaviour: no_show, agents: contractor, count: 3% }
