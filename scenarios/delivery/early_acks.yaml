# A receiver acknowledges before it has looked, and its host goes off in between: acknowledged loss. The liar is judged, so
# `sender_belief` must fail.
title: messages are lost after an early acknowledgement
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    workload: { requests: 100, every: 10ms }
faults:
  - { behaviour: early_ack, agents: "peer[2]", by: 100ms }
outages:
  - { host: host-2, at: 500ms, until: 700ms }
stop_at: 10s
checks: [no_duplication, { sender_belief: { faulty: true } }]
expect:
  because: an acknowledged message is lost
  checks: { sender_belief: fail }
