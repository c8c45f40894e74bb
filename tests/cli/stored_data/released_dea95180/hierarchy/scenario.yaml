edition: 2
title: hierarchy
seed: 1
platform:
  star:
    hosts: 6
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
  signatures: modelled
  sign: 0ns
  verify: 0ns
processors: own
executor: automatic
agents:
  - group: owner
    count: 1
    stack: [job_owner]
    handling: 0ns
    hosts: []
    workload:
      requests: 1
      every: 100ms
      start: 0ns
      payload: 0B
    job_owner:
      members: member
      electors: 3
      retry: 2s
      pace: true
      job:
        tasks: 4
        layers: 1
        fan_in: 2
        kinds: 1
        work: 100Mf
        spread: 0%
        uncertainty: 0%
        bytes: 1kB
        failure_cost: 1
        graph: []
        types: []
        workers: []
      expire: true
      cancel_share: 100%
  - group: member
    count: 5
    stack: [hierarchy_member]
    handling: 0ns
    hosts: []
    hierarchy_member:
      structure: tree
      span: 0
      data: root
      all_cores: false
      single_computation: false
      speculate: true
      delegation_tokens: 0
      assignment: optimal
      fallback: generalist
      roles: []
      switch_roles: false
      profiles: []
      ability_low: 60
      lead_needs: 60
      lead_least: 20
      resources: 0
      window: 2
      retries: 3
      speed: 1Gf
      latency: 1ms
      message_cost: 20us
      register_for: 50ms
      join_within: 1s
      heartbeat: 100ms
      detector: timeout
      timeout: 350ms
      phi: 8
      electors: 3
      election: lease
      ring: ranks
      answer_within: 100ms
      lease: 400ms
      pace: true
      supervision: one_for_one
      period: 5s
      backoff: 50ms
      hysteresis: 20%
      calm: 5s
      overload: 50ms
      enforce_deadlines: false
      task_timeout: 0ns
      probation: 30s
faults: []
outages: []
heal_at: 0ns
stop_at: 20s
stop_early: true
results:
  trace: small
  lists: short
checks: []

