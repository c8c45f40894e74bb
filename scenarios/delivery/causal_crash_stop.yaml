# An agent stops for good, while its way to one of the others is cut and its way to the third is not. What it has told the
# third is known there to depend on what the other never gets: the messages of honest agents wait for ever. `conservation` must
# fail, while the order holds: nobody can tell a message that is lost with its sender from a slow one.
title: causal order blocks after a sender's permanent crash
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    workload: { requests: 100, every: 10ms }
faults:
  - { behaviour: crash, agents: "peer[0]", at: 105ms }
  - { link: loss, probability: 100%, senders: "peer[0]", receivers: "peer[2]", from: 50ms }
stop_at: 30s
checks: [delivery_integrity, no_duplication, causal_order, bounded_buffers, { conservation: { within: 10s } }]
expect:
  because: messages wait for one that was lost with its sender
  checks: { conservation: fail }
  warnings: [incomplete_work]
