title: idle
seed: 1
platform:
  star:
    hosts: 4
    latency: 500us
    spread: 0ns
    bandwidth: 1Gbps
    speed: 1Gf
    cores: 1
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
  signatures: ed25519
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
      entries_per_append: 64
      batch_bytes: 1500kB
      adapt_batches: true
      entries_in_flight: 1024
      history: 10000
      pre_vote: false
      check_quorum: false
      max_drift: 10%
      fsync: always
      leader_sync: parallel
      fsync_interval: 1s
      retransmit: paced
      state: 0B
  - group: client
    count: 1
    stack: [consensus_client]
    handling: 0ns
    hosts: []
    workload:
      requests: 2
      every: 100ms
      start: 0ns
      payload: 0B
    consensus_client:
      replicas: replica
      retry: 1s
      extend_retry: false
      outstanding: 1
      read_only: 0%
      quorum_replies: false
      retransmit: paced
faults: []
outages: []
heal_at: 0ns
stop_at: 4h
checks: []

