# At most once: copies that the network makes are thrown away, and what it loses is lost. Nobody is told.
title: at-most-once delivery has losses but no duplicates
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: peer, count: 4, stack: [at_most_once, traffic], traffic: { pattern: all }, workload: { requests: 300, every: 10ms } }
faults:
  - { link: loss, probability: 10% }
  - { link: duplicate, probability: 30% }
  - { link: reorder, probability: 30%, spread: 30ms }
stop_at: 10s
checks: [delivery_integrity, no_duplication, bounded_buffers]
expect: { warnings: [incomplete_work] }
