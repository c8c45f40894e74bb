# A third of all messages and acknowledgements is lost.
title: repetitions on lossy links
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [exactly_once, traffic], exactly_once: { timeout: 20ms }, workload: { requests: 50, every: 10ms } }
faults:
  - { link: loss, probability: 33% }
stop_at: 20s
checks: [delivery_integrity, no_duplication, { conservation: { within: 10s } }]
