# Messages overtake each other, and nobody gives the order but the group.
title: one order by agreement
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [exactly_once, fifo, atomic_broadcast, traffic]
    traffic: { pattern: all }
    workload: { requests: 40, every: 5ms, start: 2s }
faults:
  - { link: reorder, spread: 30ms }
stop_at: 10s
checks: [common_order]
