# A thousand agents, ten million messages, on links that lose nothing, 20, 40 or 60 % by their sender, double and reorder,
# while a tenth of the hosts is off for two seconds, three times. Nothing may be lost and nothing come twice.
# `make big` runs it: some minutes.
title: ten million messages, nothing lost and nothing twice
seed: 7
platform: { star: { hosts: 1000, latency: 2ms, spread: 1us } }
agents:
  - group: calm
    count: 250
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 100ms, cap: 2s, evidence: 0, remember: 0 }
    traffic: { to: fair, burst: 10 }
    workload: { requests: 1010, every: 100ms }
  - group: fair
    count: 250
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 100ms, cap: 2s, evidence: 0, remember: 0 }
    traffic: { to: poor, burst: 10 }
    workload: { requests: 1010, every: 100ms }
  - group: poor
    count: 250
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 100ms, cap: 2s, evidence: 0, remember: 0 }
    traffic: { to: awful, burst: 10 }
    workload: { requests: 1010, every: 100ms }
  - group: awful
    count: 250
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 100ms, cap: 2s, evidence: 0, remember: 0 }
    traffic: { to: calm, burst: 10 }
    workload: { requests: 1010, every: 100ms }
faults:
  - { link: loss, senders: fair, probability: 20% }
  - { link: loss, senders: poor, probability: 40% }
  - { link: loss, senders: awful, probability: 60% }
  - { link: duplicate, probability: 5% }
  - { link: reorder, probability: 20%, spread: 50ms }
outages:
  - { host: "host-*1", at: 20s, until: 22s }
  - { host: "host-*2", at: 40s, until: 42s }
  - { host: "host-*3", at: 60s, until: 62s }
stop_at: 300s
checks: [no_duplication, delivery_integrity, bounded_buffers, { conservation: { within: 190s, complete: true } }]
