# The pipeline of pipeline.yaml over a network that loses a twentieth of the messages, and nothing that makes up for it.
title: the pipeline without delivery layers
seed: 7
platform: { star: { hosts: 20, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: owner
    count: 1
    stack: [witness, job_owner]
    job_owner: { job: { tasks: 24, layers: 3, work: 100Mf, spread: 50% } }
    workload: { requests: 2, every: 4s }
  - group: member
    count: 7
    stack: [witness, committed, auctioned, hierarchy_member]
    hierarchy_member: { span: 2, task_timeout: 2s }
    auctioned: { auctioneer: { bidders: contractor, bid_window: 50ms, answer_within: 500ms, grace: 200ms } }
    committed: { messages: [award], consensus_client: { replicas: board } }
  - group: contractor
    count: 8
    stack: [witness, committed, bidder]
    committed: { messages: [award], consensus_client: { replicas: board } }
    bidder: { capacity: 3 }
  - group: board
    count: 4
    stack: [witness, pbft]
faults:
  - { link: loss, probability: 5% }
stop_at: 10s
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
  - causal_order
expect:
  verdict: fail
  because: what the network loses must be noticed and asked for by the protocols themselves, which takes longer than the job may
  checks: { completion: fail, progress: fail }
  warnings: [incomplete_work]
