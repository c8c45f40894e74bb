# A receiver is down for good. What is for it is given up, by attempts or by deadline, each with a reason that its sender is
# told; what is for the others is not held up.
title: undeliverable messages become dead letters
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: patient
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 20ms, attempts: 5, confirm: true }
    traffic: { to: sink, pattern: all }
    workload: { requests: 50, every: 20ms }
  - group: hasty
    count: 1
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 20ms, deadline: 100ms, window: 4, buffer: 8, confirm: true }
    traffic: { to: sink, pattern: all, burst: 3 }
    workload: { requests: 50, every: 20ms }
  - { group: sink, count: 2, stack: [exactly_once, traffic] }
outages:
  - { host: host-4, at: 500ms }
stop_at: 10s
checks: [delivery_integrity, no_duplication, sender_belief, bounded_buffers, { conservation: { within: 5s } }]
expect: { warnings: [incomplete_work] }
