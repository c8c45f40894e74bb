title: limited
seed: 1
platform:
  star:
    hosts: 2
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
  - group: peer
    count: 2
    stack: [fifo, traffic]
    handling: 0ns
    handling_per_mb: 0ns
    hosts: []
    workload:
      requests: 10
      every: 100ms
      start: 0ns
      payload: 0B
    fifo:
      patience: 10ms
      retry: 20ms
      buffer: 65536
      history: 1024
      after_dead_letter: skip
    traffic:
      to: ""
      pattern: turn
      burst: 1
      conversations: 1
      keys: 1
      requires: 0%
      answers: 0%
      generations: 8
      messages: 0
      payload: 0B
faults:
  - link: bandwidth
    agents: "peer[0]"
    kinds: []
    from: 500ms
    probability: 100%
    limit: 1Mbps
  - link: loss
    kinds: []
    from: 200ms
    until: 250ms
    probability: 100%
outages: []
heal_at: 0ns
stop_early: true
results:
  trace: small
  lists: short
checks: []
promised_checks: [fifo_order, delivery_integrity]

