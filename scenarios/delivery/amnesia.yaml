# A receiver loses its memory between a message and its acknowledgement, and is handed the message again: without a disk
# nobody can do better. The faulty agent is judged, so `no_duplication` must fail.
title: exactly-once delivery with a restart without state
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 100ms }
    workload: { requests: 300, every: 5ms }
faults:
  - { behaviour: crash_recover, agents: "peer[2]", at: 500ms, until: 501ms, state: lost }
  - { link: loss, probability: 90%, kinds: [delivery_ack] }
stop_at: 10s
checks: [delivery_integrity, { no_duplication: { faulty: true } }]
expect:
  because: a receiver without a disk forgets what it has delivered
  checks: { no_duplication: fail }
  warnings: [incomplete_work]
