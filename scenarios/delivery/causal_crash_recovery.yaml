# Causal order while two of six hosts are off for a time, one after the other: they come back with what they knew, and nothing
# is lost, repeated or out of order.
title: causal order across restarts with state
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - group: peer
    count: 6
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 20ms, cap: 500ms, confirm: true }
    traffic: { pattern: random, answers: 50%, generations: 10 }
    workload: { requests: 100, every: 20ms }
faults:
  - { link: loss, probability: 10% }
  - { link: reorder, probability: 50%, spread: 50ms }
outages:
  - { host: host-1, at: 500ms, until: 1s }
  - { host: host-3, at: 1200ms, until: 1700ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, fifo_order, causal_order, { sender_belief: { within: 10s } }, bounded_buffers, { conservation: { within: 15s, complete: true } }]
expect: { warnings: [incomplete_work] }
