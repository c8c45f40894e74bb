# Durable layers without any fault, from which a search starts.
seed: 1
platform: { star: { hosts: 2, latency: 500us } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, fifo, traffic]
    exactly_once: { durable: true }
    disk: { sync: 2ms }
    workload: { requests: 6, every: 10ms }
checks: [no_duplication, fifo_order, conservation]
