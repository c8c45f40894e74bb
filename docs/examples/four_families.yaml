# A hierarchy divides jobs into tasks and auctions them, a PBFT board agrees on every award,
# and delivery layers carry all messages, which `witness` reports to their checkers. No timer is set.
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
    auctioned: { auctioneer: { bidders: contractor, mechanism: confirmed_contract_net } }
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
  - { behaviour: omit, agents: contractor, count: 5%, sends: 10% }
  - { behaviour: delay, agents: contractor, count: 5%, by: 5ms, spread: 50ms }
