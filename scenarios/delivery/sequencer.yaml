# Total order: everybody writes to everybody, and all hear everything in one order, which one of them gives.
title: total order through a sequencer
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: peer
    count: 5
    stack: [exactly_once, sequencer, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    traffic: { pattern: all, answers: 10% }
    workload: { requests: 100, every: 10ms }
faults:
  - { link: loss, probability: 20% }
  - { link: reorder, probability: 50%, spread: 30ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, common_order, bounded_buffers, { conservation: { within: 15s, complete: true } }]
