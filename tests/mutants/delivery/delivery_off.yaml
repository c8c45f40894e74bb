# A sender's host is off while its messages are unanswered, and there is nothing else to say afterwards.
title: a sender that is off for a time
seed: 7
platform: { star: { hosts: 2, latency: 500us } }
agents:
  - group: source
    count: 1
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 200ms }
    traffic: { to: sink }
    workload: { requests: 20, every: 10ms }
  - { group: sink, count: 1, stack: [exactly_once, traffic] }
faults:
  - { link: loss, probability: 50%, until: 300ms }
outages:
  - { host: host-0, at: 250ms, until: 1s }
heal_at: 1s
stop_at: 20s
checks: [delivery_integrity, no_duplication, { conservation: { within: 10s } }]
