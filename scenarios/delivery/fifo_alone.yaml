# First in, first out without a reliable layer outside: gaps are asked for and filled from what the sender has kept. Only
# losses at the very end of a conversation go unnoticed.
title: FIFO order with negative acknowledgements only
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [fifo, traffic]
    fifo: { patience: 20ms }
    traffic: { pattern: all }
    workload: { requests: 300, every: 5ms, payload: 100B }
faults:
  - { link: loss, probability: 10%, until: 1400ms }
  - { link: duplicate, probability: 10% }
  - { link: reorder, probability: 20%, spread: 30ms }
heal_at: 1400ms
stop_at: 10s
checks: [delivery_integrity, no_duplication, fifo_order, bounded_buffers, { conservation: { within: 5s, complete: true } }]
