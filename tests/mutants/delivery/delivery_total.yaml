# Messages overtake each other on the way from the sequencer to the others.
title: one order
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: peer, count: 4, stack: [exactly_once, sequencer, traffic], traffic: { pattern: all }, workload: { requests: 40, every: 5ms } }
faults:
  - { link: reorder, spread: 30ms }
stop_at: 10s
checks: [common_order]
