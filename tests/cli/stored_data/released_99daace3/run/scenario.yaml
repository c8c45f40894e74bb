title: four replicas agree
seed: 7
platform:
  star:
    hosts: 5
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
    count: 4
    stack: [pbft]
    handling: 0ns
    hosts: []
    pbft:
      batch: 40000
      batch_bytes: 10MB
      adapt_batches: true
      batch_delay: 0ns
      pipeline: 8
      checkpoint: 128
      window: 256
      view_timeout: 2s
      extend_view_timeout: true
      resend: 500ms
      certificates: list
      new_view: full
      commits: signatures
      mac: 0ns
      backoff: 2
      retransmit: paced
      state: 0B
      context: any
      reply: 0B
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
      arrivals: periodic
    consensus_client:
      replicas: replica
      retry: 1s
      extend_retry: true
      read_only: 0%
      quorum_replies: false
      retransmit: paced
faults: []
outages: []
heal_at: 0ns
stop_at: 10s
stop_early: true
results:
  trace: small
  lists: short
checks:
  - agreement
  - validity
  - integrity
  - progress:
      within: 1s
promised_checks:
  - total_order
  - certificates
  - belief
  - durability
  - accountability
  - agreement
  - validity
  - integrity
  - progress

