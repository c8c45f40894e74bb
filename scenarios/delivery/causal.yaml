# Causal order: half of the messages make their receivers write to somebody else, over links that let late messages be
# overtaken by what they have caused.
title: causal order of point-to-point messages
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - group: peer
    count: 6
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    traffic: { pattern: random, answers: 70%, generations: 20 }
    workload: { requests: 100, every: 10ms }
faults:
  - { link: loss, probability: 10% }
  - { link: reorder, probability: 50%, spread: 50ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, fifo_order, causal_order, { sender_belief: { within: 5s } }, bounded_buffers, { conservation: { within: 15s, complete: true } }]
