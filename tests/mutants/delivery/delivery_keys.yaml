# Messages overtake each other; those of one of three keys must not. Everybody hears of all keys.
title: order by key
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [exactly_once, per_key, traffic], traffic: { pattern: all, keys: 3 }, workload: { requests: 100, every: 5ms } }
faults:
  - { link: reorder, spread: 60ms }
stop_at: 10s
checks: [delivery_integrity, no_duplication, key_order, { conservation: { within: 5s } }]
