# All four families in one run. An owner has a job; a hierarchy takes it apart and hands the parts down; the leader at the lowest
# level sells each part to contractors instead of doing it; the board has to agree on every award before it leaves; and all of it
# travels effectively once and in FIFO order, over links that lose a twentieth of the messages.
title: a hierarchy, auctions, consensus and reliable delivery in one run
seed: 7
platform: { star: { hosts: 20, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: owner
    count: 1
    stack: [exactly_once, fifo, witness, job_owner]
    exactly_once: { timeout: 10ms }
    job_owner: { job: { tasks: 24, layers: 3, work: 100Mf, spread: 50% } }
    workload: { requests: 2, every: 4s }
  - group: member
    count: 7
    stack: [exactly_once, fifo, witness, committed, auctioned, hierarchy_member]
    exactly_once: { timeout: 10ms }
    hierarchy_member: { span: 2, task_timeout: 2s }
    auctioned: { auctioneer: { bidders: contractor, bid_window: 50ms, answer_within: 500ms, grace: 200ms } }
    committed: { messages: [award], consensus_client: { replicas: board } }
  - group: contractor
    count: 8
    stack: [exactly_once, fifo, witness, committed, bidder]
    committed: { messages: [award], consensus_client: { replicas: board } }
    bidder: { capacity: 3 }
    exactly_once: { timeout: 10ms }
  - group: board
    count: 4
    stack: [exactly_once, fifo, witness, pbft]
    exactly_once: { timeout: 10ms }
faults:
  - { link: loss, probability: 5% }
stop_at: 10s
stop_after_work: 2s
checks:
  # the hierarchy
  - { tree: { orphaned: 2s } }
  - { completion: { within: 4s, failed_most: 0 } }
  - { role_holder: { exclusive: true } }
  - assignment_certificate
  - capacity
  - prediction
  # the auctions
  - auction_holders
  - auction_progress
  - auction_bids
  - auction_awards
  - auction_payments
  # the board
  - agreement
  - validity
  - integrity
  - total_order
  - commitment
  - { progress: { within: 1s } }
  # delivery
  - delivery_integrity
  - no_duplication
  - fifo_order
