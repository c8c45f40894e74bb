# loses state: peer
title: exactly_once, fifo
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, fifo, traffic]
    traffic: { pattern: all, burst: 2 }
    workload: { requests: 2, every: 10s }
stop_at: 20s
checks: [delivery_integrity, no_duplication, fifo_order, { conservation: { within: 5s } }]
