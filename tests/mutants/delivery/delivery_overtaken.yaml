# Nothing is lost, but messages overtake each other.
title: messages that are overtaken
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [exactly_once, traffic], exactly_once: { timeout: 1s }, workload: { requests: 50, every: 10ms } }
faults:
  - { link: reorder, spread: 50ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, { conservation: { within: 10s } }]
