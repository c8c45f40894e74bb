# For half a second nothing gets through, and more messages are given up than a receiver knows by name. All of those that
# come later must arrive.
title: after what was given up
seed: 7
platform: { star: { hosts: 2, latency: 500us } }
agents:
  - group: source
    count: 1
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 20ms, attempts: 2, window: 64 }
    traffic: { to: sink }
    workload: { requests: 500, every: 2ms }
  - { group: sink, count: 1, stack: [exactly_once, traffic], exactly_once: { window: 1 } }
faults:
  - { link: partition, between: ["source", "sink"], until: 500ms }
heal_at: 500ms
stop_at: 20s
checks: [delivery_integrity, no_duplication, { conservation: { within: 10s, complete: true } }]
