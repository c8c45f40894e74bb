# The state of each message, 100 ms after it was written. One of the two receivers is off for a second: what is for it is in
# flight that long, and the outcome counts the answers (`asked`). The trace has each as `message_asked`, with its token.
title: senders query the state of their messages
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - group: author
    count: 1
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 20ms, cap: 200ms }
    traffic: { to: reader, pattern: all, asks: 100ms }
    workload: { requests: 100, every: 20ms, payload: 100B }
  - { group: reader, count: 2, stack: [exactly_once, traffic], traffic: { to: author } }
outages: [{ host: host-2, at: 500ms, until: 1500ms }]
stop_at: 5s
checks: [delivery_integrity, no_duplication, { conservation: { within: 2s, complete: true } }]
