# A producer sends 500 messages per second to a consumer, whose power fails about twice per second.
title: durable delivery to a consumer that loses power
seed: 1
platform: { star: { hosts: 2, latency: 250us } }
agents:
  - group: producer
    count: 1
    stack: [exactly_once, traffic]
    exactly_once: { durable: true }
    disk: { sync: 1ms }
    traffic: { to: consumer }
    workload: { arrivals: poisson, every: 2ms, duration: 10s, payload: 100B }
  - group: consumer
    count: 1
    stack: [exactly_once, traffic]
    exactly_once: { durable: true }
    disk: { sync: 1ms }
faults:
  - { behaviour: churn, agents: consumer, up: 500ms, down: 5ms, state: disk, until: 10s }
stop_at: 1min
checks: [delivery_integrity]
