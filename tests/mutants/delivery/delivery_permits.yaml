# The direct message from the first agent to the third is slow, and headers do not pass the dependency on.
title: the triangle with bounded headers
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 1s }
    causal: { algorithm: acknowledged }
    traffic: { answers: 50% }
    workload: { requests: 20, every: 20ms }
faults:
  - { link: slow, senders: "peer[0]", receivers: "peer[2]", by: 100ms }
stop_at: 10s
checks: [delivery_integrity, no_duplication, causal_order, { conservation: { within: 5s } }]
