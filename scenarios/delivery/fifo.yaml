# First in, first out within each of three conversations, over links that lose, double and delay messages for longer than
# the time between two of them.
title: FIFO order on unreliable links
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [exactly_once, fifo, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    traffic: { pattern: all, conversations: 3 }
    workload: { requests: 300, every: 5ms, payload: 100B }
faults:
  - { link: loss, probability: 20% }
  - { link: duplicate, probability: 10% }
  - { link: reorder, probability: 50%, spread: 30ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, fifo_order, { sender_belief: { within: 5s } }, bounded_buffers, { conservation: { within: 15s, complete: true } }]
