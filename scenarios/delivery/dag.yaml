# Order by dependencies: two thirds of the messages name an earlier one that they require, and wait for it and for nothing
# else.
title: delivery in the order of declared dependencies
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [exactly_once, dag, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    traffic: { pattern: random, requires: 66% }
    workload: { requests: 500, every: 5ms, payload: 100B }
faults:
  - { link: loss, probability: 20% }
  - { link: reorder, probability: 50%, spread: 30ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, dependency_order, { sender_belief: { within: 5s } }, bounded_buffers, { conservation: { within: 15s, complete: true } }]
