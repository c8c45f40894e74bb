# The README's main example as of 0.11.0. It stays unchanged, so that the records of different releases are comparable.
title: a thousand agents in all four families
platform:
  regions:
    names: [a, b, c, d]
    round_trips:
      - [4ms, 64ms, 112ms, 148ms]
      - [64ms, 4ms, 172ms, 108ms]
      - [112ms, 172ms, 4ms, 246ms]
      - [148ms, 108ms, 246ms, 4ms]
agents:
  - group: owner
    stack: [exactly_once, fifo, witness, job_owner]
    job_owner: { job: { tasks: 50, layers: 2, work: 500Mf } }
    workload: { requests: 2, every: 10s }
  - group: member
    count: 100
    stack: [exactly_once, fifo, witness, committed, auctioned, hierarchy_member]
    hierarchy_member: { span: 10 }
    auctioned: { auctioneer: { bidders: contractor } }
    committed: { messages: [award], consensus_client: { replicas: board } }
  - group: contractor
    count: 900
    stack: [exactly_once, fifo, witness, committed, bidder]
    committed: { messages: [award], consensus_client: { replicas: board } }
  - { group: board, count: 4, stack: [exactly_once, fifo, witness, pbft] }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 20ms }
  - { behaviour: crash, agents: contractor, count: 10%, at: 3s }
  - { behaviour: two_faced, agents: "board[0]" }
