# The sequencer's host is off for half a second: everybody waits, and goes on in one order.
title: total order across a restart of the sequencer
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: peer
    count: 5
    stack: [exactly_once, sequencer, traffic]
    exactly_once: { timeout: 20ms, cap: 500ms }
    traffic: { pattern: all }
    workload: { requests: 100, every: 10ms }
faults:
  - { link: loss, probability: 10% }
outages:
  - { host: host-0, at: 300ms, until: 800ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, common_order, bounded_buffers, { conservation: { within: 15s, complete: true } }]
expect: { warnings: [incomplete_work] }
