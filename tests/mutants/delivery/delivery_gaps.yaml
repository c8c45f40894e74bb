# Messages are lost, and receivers have to ask for them.
title: gaps that are asked for
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [fifo, traffic], fifo: { patience: 20ms }, workload: { requests: 100, every: 5ms } }
faults:
  - { link: loss, probability: 20%, until: 400ms }
heal_at: 400ms
stop_at: 10s
checks: [delivery_integrity, no_duplication, fifo_order, { conservation: { within: 5s } }]
