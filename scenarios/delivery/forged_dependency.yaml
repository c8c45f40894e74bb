# A liar's messages depend on messages that never were. They wait for ever, in a bounded buffer. Honest agents learn of them from
# the liar's other messages, so their own depend on them and wait too: `conservation` must fail, while the order holds.
title: messages with forged dependencies
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: peer
    count: 5
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 50ms, confirm: true }
    causal: { buffer: 64 }
    traffic: { pattern: random, answers: 20% }
    workload: { requests: 100, every: 10ms }
faults:
  - { behaviour: forged_dependency, agents: "peer[4]", probability: 20%, from: 200ms }
stop_at: 20s
checks: [delivery_integrity, no_duplication, causal_order, bounded_buffers, { conservation: { within: 10s } }]
expect:
  verdict: fail
  because: messages of honest agents depend on the liar's, which are never delivered
  checks: { conservation: fail, causal_order: pass, bounded_buffers: pass }
  warnings: [incomplete_work]
