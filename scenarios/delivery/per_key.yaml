# Order by key: messages with one of eight keys wait for their predecessors with the same key, and for no others.
title: order per key on unreliable links
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [exactly_once, per_key, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    traffic: { pattern: all, keys: 8 }
    workload: { requests: 300, every: 5ms, payload: 100B }
faults:
  - { link: loss, probability: 20% }
  - { link: reorder, probability: 50%, spread: 30ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, key_order, { sender_belief: { within: 5s } }, bounded_buffers, { conservation: { within: 15s, complete: true } }]
