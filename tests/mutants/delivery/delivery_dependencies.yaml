# Messages overtake each other, but not what they require.
title: order by dependencies
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [exactly_once, dag, traffic], traffic: { requires: 80% }, workload: { requests: 100, every: 5ms } }
faults:
  - { link: reorder, spread: 60ms }
stop_at: 10s
checks: [delivery_integrity, no_duplication, dependency_order, { conservation: { within: 5s } }]
