# A receiver is unreachable for longer than the senders retry, and what waits for it has little room.
title: an unreachable receiver
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - group: source
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 50ms, attempts: 4, window: 4, buffer: 8, confirm: true }
    traffic: { to: sink, pattern: all }
    workload: { requests: 250, every: 10ms }
  - { group: sink, count: 1, stack: [exactly_once, traffic] }
faults:
  - { link: partition, between: [source, sink], from: 100ms, until: 2s }
stop_at: 20s
checks: [delivery_integrity, no_duplication, bounded_buffers, { conservation: { within: 10s } }]
