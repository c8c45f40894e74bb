# Four conversations at once, each in an order of its own: strict, causal, by key, and none. A lost message holds up nothing that
# need not wait for it.
title: independently ordered conversations
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [exactly_once, conversations, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    conversations: { orders: [strict, causal, per_key, none] }
    traffic: { pattern: random, conversations: 4, keys: 3, answers: 30% }
    workload: { requests: 300, every: 5ms, payload: 100B }
faults:
  - { link: loss, probability: 20% }
  - { link: reorder, probability: 50%, spread: 30ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, fifo_order, key_order, causal_order, { sender_belief: { within: 5s } }, bounded_buffers, { conservation: { within: 15s, complete: true } }]
