# A receiver with a narrower window than its sender thinks: it has to throw away what overtakes too many others.
title: a sender with more in flight than its receiver remembers
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - group: source
    count: 1
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 50ms, window: 256, confirm: true }
    traffic: { to: sink, pattern: all, burst: 200 }
    workload: { requests: 2, every: 2s }
  - { group: sink, count: 1, stack: [exactly_once, traffic], exactly_once: { window: 1 } }
faults:
  - { link: reorder, spread: 20ms, kinds: [delivery_envelope] }
stop_at: 20s
checks: [delivery_integrity, no_duplication, sender_belief, { conservation: { within: 10s } }]
