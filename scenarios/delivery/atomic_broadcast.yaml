# Total order over consensus: everybody writes to everybody over bad links, the one that leads crashes for good, another is off
# for a time, and those that live go on in one order. With `sequencer` they would wait for ever if it were the one.
title: atomic broadcast with crashes
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: peer
    count: 5
    stack: [exactly_once, fifo, atomic_broadcast, traffic]
    exactly_once: { timeout: 20ms, cap: 500ms }
    fifo: { patience: 100ms }
    traffic: { pattern: all, answers: 10% }
    workload: { requests: 100, every: 20ms, start: 1s }
faults:
  - { behaviour: crash, agents: "peer[4]", at: 1500ms }
  - { link: loss, probability: 10% }
  - { link: reorder, probability: 50%, spread: 30ms }
outages:
  - { host: host-1, at: 2s, until: 2500ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, fifo_order, common_order, total_order, agreement, bounded_buffers, { conservation: { within: 15s, complete: true } }]
expect: { warnings: [incomplete_work] }
