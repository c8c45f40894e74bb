# The attack that makes causal order with liveness impossible: one liar tells each of the others that third parties have been
# sent messages that never were. They pass it on in good faith, and then wait for each other for ever: `conservation` must
# fail, while the order holds.
title: an inflated logical clock blocks causal order
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: peer
    count: 5
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 50ms, confirm: true }
    traffic: { pattern: random, answers: 20% }
    workload: { requests: 100, every: 10ms }
faults:
  - { behaviour: clock_inflation, agents: "peer[4]", from: 500ms }
stop_at: 30s
checks: [delivery_integrity, no_duplication, causal_order, bounded_buffers, { conservation: { within: 10s } }]
expect:
  because: messages wait for others that were never sent
  checks: { conservation: fail }
  warnings: [incomplete_work]
