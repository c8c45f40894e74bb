# The pipeline of pipeline.yaml with a liar in each role. A manager keeps half of what it should hand down, a leader takes parts and
# does not sell them, a contractor signs contracts and does not show up, a member of the board votes for two histories at once. Each
# lies in the words of its own protocol, and the layers of delivery carry that as faithfully as anything.
title: the pipeline with a Byzantine agent in each role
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
  - { behaviour: hoard, agents: "member[1]", share: 50% }
  - { behaviour: claim_and_idle, agents: "member[6]" }
  - { behaviour: no_show, agents: "contractor[7]" }
  - { behaviour: two_faced, agents: "board[3]" }
stop_at: 14s
stop_after_work: 2s
checks:
  # the hierarchy
  - { tree: { orphaned: 2s } }
  - { completion: { within: 8s, failed_most: 0 } }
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
expect:
  because: each task that the manager keeps waits for `task_timeout`, for which the root's prediction does not allow
  checks: { prediction: fail }
