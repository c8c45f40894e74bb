# A receiver is down for so long that its sender gives messages up and declares them gone. It returns without state, and has
# no room for all declarations. When it refuses one, the sender tells it where that key continues, so no message stays open.
title: a receiver without state refuses declarations
seed: 3
platform: { star: { latency: 5ms } }
agents:
  - group: sender
    stack: [exactly_once, per_key, traffic]
    exactly_once: { attempts: 3, window: 4, buffer: 8 }
    traffic: { to: receiver, burst: 3, keys: 2 }
    workload: { requests: 9, every: 2500ms }
  - { group: receiver, stack: [exactly_once, per_key, traffic], per_key: { buffer: 2 } }
faults:
  - { behaviour: crash_recover, agents: receiver, at: 3s, lasts: 16s, state: lost }
expect:
  values: { outcome.delivery.violations.beyond_window: 1.., outcome.delivery.delivered: 9, work.messages.open: 0 }
  warnings: [incomplete_work]
