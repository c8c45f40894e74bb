edition: 4
title: large
seed: 1
platform:
  star:
    hosts: 4
    latency: 500us
    spread: 0ns
    bandwidth: 1Gbps
    speed: 1Gf
    cores: 1
placement: spread
network:
  model: message
  fluid: equal
  header: 40B
  loopback: 10us
  transport: none
  queue: fifo
  idle_restart: true
  initial_window: 10
  hystart: false
  send_buffer: 4MiB
  receive_buffer: 32MiB
  max_rto: 2min
  user_timeout: 924600ms
crypto:
  signatures: modelled
  sign: 0ns
  verify: 0ns
processors: own
executor: automatic
agents:
  - group: replica
    count: 3
    stack: [raft]
    handling: 0ns
    hosts: []
    raft:
      election_timeout: 150ms
      election_spread: 150ms
      heartbeat: 50ms
      entries_per_append: 480000
      batch_bytes: 1500kB
      adapt_batches: true
      entries_in_flight: 480000
      appends_in_flight: 367
      history: 10000
      pre_vote: false
      check_quorum: false
      max_drift: 10%
      fsync: always
      leader_sync: parallel
      fsync_interval: 1s
      derive_limits: true
      retransmit: paced
      state: 0B
  - group: client
    count: 1
    stack: [consensus_client]
    handling: 0ns
    hosts: []
    workload:
      requests: 1000
      every: 10ms
      start: 0ns
      payload: 0B
      arrivals: periodic
    consensus_client:
      replicas: replica
      retry: 38ms
      extend_retry: true
      follow_failover: true
      read_only: 0%
      quorum_replies: false
      retransmit: paced
faults:
  - behaviour: crash
    agents: "replica[0]"
    at: 2s
  - link: loss
    kinds: []
    from: 0ns
    probability: 1%
outages: []
heal_at: 0ns
derived_waits: actual
results:
  trace: small
  lists: short
checks: []
promised_checks:
  - agreement
  - validity
  - integrity
  - total_order
  - certificates
  - belief
  - durability
  - progress:
      marked_work: true
      within: 11s
merge_checks: true
inconclusive_checks: fail

