# Messages overtake each other, and nothing is lost.
title: first in, first out
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [fifo, traffic], workload: { requests: 100, every: 5ms } }
faults:
  - { link: reorder, spread: 30ms }
stop_at: 10s
checks: [delivery_integrity, no_duplication, fifo_order]
