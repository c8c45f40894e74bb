# A hierarchy divides jobs into tasks and auctions them, a PBFT board agrees on every award,
# and delivery layers carry all messages. No timer is set.
title: a thousand agents in all four families
seed: 1
platform:
  regions:
    names: [a, b, c, d]
    hosts: 252
    round_trips:
      - [4ms, 64ms, 112ms, 148ms]
      - [64ms, 4ms, 172ms, 108ms]
      - [112ms, 172ms, 4ms, 246ms]
      - [148ms, 108ms, 246ms, 4ms]
agents:
  - group: owner
    count: 1
    stack: [exactly_once, fifo, job_owner]
    job_owner: { job: { tasks: 50, layers: 2, work: 500Mf } }
    workload: { requests: 2, every: 10s }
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
  - { behaviour: crash, agents: contractor, count: 10%, at: 3s }
  - { behaviour: two_faced, agents: "board[3]" }
stop_at: 30s
checks: [tree, completion, auction_holders, auction_progress, agreement, commitment]
