# Each seed of `conclave swarm` samples clock faults, restarts and message loss. Delivery does not depend on accurate clocks.
# Without `--swarm` nothing fails.
title: exactly-once delivery in causal order, with failing clocks
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [exactly_once, causal, traffic]
    traffic: { pattern: turn, answers: 30% }
    workload: { requests: 50, every: 40ms, payload: 100B }
    clock: { drift: 500ppm }
swarm:
  of: peer
  victims: 1..3
  faults: 2..6
  draw:
    - { behaviour: clock_drift, rate: 0.25..1, from: 0s..2s, lasts: 100ms..2s }
    - { behaviour: clock_drift, rate: 1..4, from: 0s..2s, lasts: 100ms..2s }
    - { behaviour: clock_freeze, from: 0s..2s, lasts: 1ms..2s }
    - { behaviour: clock_step, at: 0s..2s, by: -10s..10s }
    - { behaviour: crash_recover, at: 0s..2s, lasts: 1ms..1s, state: kept }
    - { link: loss, probability: 1%..20%, until: 4s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..50ms, until: 4s }
heal_at: 4s
stop_at: 40s
checks: [delivery_integrity, no_duplication, causal_order, { conservation: { within: 30s } }]
