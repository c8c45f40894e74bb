title: families
seed: 1
platform:
  star:
    hosts: 10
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
  - group: owner
    count: 1
    stack: [exactly_once, job_owner]
    handling: 0ns
    hosts: []
    workload:
      requests: 1
      every: 100ms
      start: 0ns
      payload: 0B
    exactly_once:
      timer: adaptive
      timeout: 200ms
      least: 200ms
      factor: 2
      cap: 10s
      jitter: equal
      attempts: 100
      congestion_control: true
      window: 65536
      window_bytes: 1MiB
      buffer: 65536
      credit: 65536
      remember: 1024
      confirm: false
      durable: false
      acknowledge: after_sync
      record: with_step
      evidence: 8
    job_owner:
      members: member
      electors: 3
      retry: 2s
      pace: true
      job:
        tasks: 2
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
    count: 3
    stack: [exactly_once, committed, auctioned, hierarchy_member]
    handling: 0ns
    hosts: []
    exactly_once:
      timer: adaptive
      timeout: 200ms
      least: 200ms
      factor: 2
      cap: 10s
      jitter: equal
      attempts: 100
      congestion_control: true
      window: 65536
      window_bytes: 1MiB
      buffer: 65536
      credit: 65536
      remember: 1024
      confirm: false
      durable: false
      acknowledge: after_sync
      record: with_step
      evidence: 8
    committed:
      messages: [award]
      consensus_client:
        replicas: board
        retry: 1s
        extend_retry: false
        outstanding: 1
        read_only: 0%
        quorum_replies: false
        retransmit: paced
    auctioned:
      auctioneer:
        bidders: contractor
        mechanism: confirmed_contract_net
        scoring: weighted_sum
        criteria:
          - of: cost
            unit: EUR
            better: lower
            least: 0
            weight: 0.4
            worth: 0
            curve: linear
            missing: refused
          - of: quality
            unit: share
            better: higher
            least: 0
            weight: 0.2
            worth: 0
            curve: linear
            missing: refused
          - of: performance
            unit: Mf
            better: higher
            least: 0
            weight: 0.1
            worth: 0
            curve: linear
            missing: refused
          - of: reliability
            unit: share
            better: higher
            least: 0
            most: 1
            weight: 0.2
            worth: 0
            curve: linear
            missing: refused
          - of: innovation
            unit: share
            better: higher
            least: 0
            most: 1
            weight: 0.1
            worth: 0
            curve: linear
            missing: refused
        scales:
          cost: 50
          quality: 1
          performance: 1Gf
        tasks:
          - name: task
            operations: 0f
            spread: 0%
            input: 0B
            result: 0B
            reserve: 100
            quality_least: 0
            earliest: 0ns
        lot: 1
        bid_window: 100ms
        shortest_window: 2600us
        acknowledge: true
        answer_within: 4100ms
        reawards: 3
        recalls: 16
        busy_retries: 16
        busy_wait: 1450min
        data_within: 2100ms
        call_again: 1s
        grace: 50ms
        tolerance: 0.05
        risk_aversion: 0.1
        must_buy: true
        epsilon: 0.1
        round: 10ms
        pace: true
        compare: false
        newcomer_trust: 0.9
        prior_strength: 2
        memory: 0.95
        caution: 1
        risk_tail: 0.8
      backoff: 8200ms
    hierarchy_member:
      structure: tree
      span: 0
      data: root
      all_cores: true
      speculate: false
      delegation_tokens: 0
      assignment: optimal
      fallback: generalist
      roles: []
      switch_roles: true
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
  - group: contractor
    count: 2
    stack: [exactly_once, committed, bidder]
    handling: 0ns
    hosts: []
    exactly_once:
      timer: adaptive
      timeout: 200ms
      least: 200ms
      factor: 2
      cap: 10s
      jitter: equal
      attempts: 100
      congestion_control: true
      window: 65536
      window_bytes: 1MiB
      buffer: 65536
      credit: 65536
      remember: 1024
      confirm: false
      durable: false
      acknowledge: after_sync
      record: with_step
      evidence: 8
    committed:
      messages: [award]
      consensus_client:
        replicas: board
        retry: 1s
        extend_retry: false
        outstanding: 1
        read_only: 0%
        quorum_replies: false
        retransmit: paced
    bidder:
      capacity: 1
      cost_least: 10
      cost_most: 50
      quality_least: 0.7
      quality_most: 0.95
      members: []
      costs: []
      way_cost: 1
      slack: 1.5
      margin: 100ms
      thinking: 0ns
      patience: 1s
      strategy: truthful
  - group: board
    count: 4
    stack: [exactly_once, pbft]
    handling: 0ns
    hosts: []
    exactly_once:
      timer: adaptive
      timeout: 200ms
      least: 200ms
      factor: 2
      cap: 10s
      jitter: equal
      attempts: 100
      congestion_control: true
      window: 65536
      window_bytes: 1MiB
      buffer: 65536
      credit: 65536
      remember: 1024
      confirm: false
      durable: false
      acknowledge: after_sync
      record: with_step
      evidence: 8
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
faults: []
outages: []
heal_at: 0ns
stop_early: true
results:
  trace: small
  lists: short
checks: []
promised_checks:
  - completion
  - job_finality
  - job_stop:
      within: 100s
  - task_precedence
  - commitment
  - progress:
      within: 100s
  - auction_holders
  - auction_progress
  - auction_bids
  - auction_awards
  - auction_payments
  - tree:
      orphaned: 100s
  - role_holder
  - capacity
  - assignment_certificate
  - supervision
  - agreement
  - validity
  - integrity
  - total_order
  - certificates
  - belief
  - durability
  - accountability

