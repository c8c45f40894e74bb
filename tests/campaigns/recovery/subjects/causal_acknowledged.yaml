# loses state: peer
title: exactly_once, causal with bounded headers
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, causal, traffic]
    causal: { algorithm: acknowledged }
    traffic: { pattern: turn, burst: 3 }
    workload: { requests: 2, every: 10s }
stop_at: 20s
checks: [delivery_integrity, no_duplication, causal_order, { conservation: { within: 5s } }]
