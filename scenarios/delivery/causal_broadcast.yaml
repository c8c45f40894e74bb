# Causal order among broadcasts: everybody writes to everybody, and half of what is heard is answered to all. A message carries
# one count for each of the forty senders.
title: causal order of broadcasts
seed: 7
platform: { star: { hosts: 40, latency: 500us } }
agents:
  - group: peer
    count: 40
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 200ms }
    traffic: { pattern: all, answers: 1%, generations: 4 }
    workload: { requests: 5, every: 50ms }
faults:
  - { link: loss, probability: 5% }
  - { link: reorder, probability: 50%, spread: 50ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, causal_order, bounded_buffers, { conservation: { within: 15s, complete: true } }]
