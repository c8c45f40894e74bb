# One receiver acknowledges what it throws away. Its senders believe it, as they must; among honest agents nothing is lost,
# and what they believe is true.
title: a receiver that sends false acknowledgements
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: peer
    count: 5
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    workload: { requests: 100, every: 10ms }
faults:
  - { behaviour: false_ack, agents: "peer[4]", probability: 50% }
  - { link: loss, probability: 10% }
stop_at: 10s
checks: [delivery_integrity, no_duplication, sender_belief, bounded_buffers, { conservation: { within: 5s, complete: true } }]
