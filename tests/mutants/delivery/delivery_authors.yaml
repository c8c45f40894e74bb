# Everybody hears everything by way of the sequencer, and must know who has said it.
title: by way of the sequencer
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: peer, count: 4, stack: [exactly_once, sequencer, traffic], traffic: { pattern: all }, workload: { requests: 10, every: 5ms } }
stop_at: 5s
checks: [delivery_integrity]
