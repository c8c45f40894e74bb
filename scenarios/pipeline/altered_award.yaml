# The pipeline of pipeline.yaml with a leader that goes back on its word: it has the board agree on an award, and sends the contractor
# half the payment under the board's answers. The contractor sees that they are not for these words.
title: an award is changed after the board has agreed on it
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
    hierarchy_member: { span: 2, task_timeout: 2s, all_cores: false }  # one sale at a time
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
  - { behaviour: renege, agents: "member[5]", kinds: [award], fields: [payment] }
stop_at: 14s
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
