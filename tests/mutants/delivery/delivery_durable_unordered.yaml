# A durable layer without an order, which would also discard duplicates.
seed: 1
platform: { star: { hosts: 2, latency: 500us } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { durable: true }
    disk: { sync: 2ms }
    workload: { requests: 6, every: 10ms }
stop_at: 60s
checks: [no_duplication, conservation]
