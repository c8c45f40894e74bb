# Three replicas write at the same instants, and the network loses messages. All apply the writes in one order.
# `sequencer` can replace `atomic_broadcast`. Without either, `same_values` fails.
title: a replicated register on a total order
seed: 1
python: [register.py]
platform: { star: { hosts: 3, latency: 2ms } }
agents:
  - group: replica
    count: 3
    stack: [exactly_once, fifo, atomic_broadcast, witness, register]
    workload: { requests: 20, every: 50ms }
faults:
  - { link: loss, probability: 5% }
checks: [same_values]
