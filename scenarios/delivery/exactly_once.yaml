# Effectively once: a fifth of all messages and acknowledgements is lost, some come twice, some are late, and two hosts are
# off for a time in between. Every message that is sent arrives once, and its sender learns that. The 75 that are offered to a
# peer while its host is off are never sent, and count as failed.
title: exactly-once delivery on unreliable links
seed: 7
platform: { star: { hosts: 6, latency: 500us, spread: 10us } }
agents:
  - group: peer
    count: 6
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    traffic: { pattern: turn, answers: 30% }
    workload: { requests: 200, every: 20ms, payload: 100B }
faults:
  - { link: loss, probability: 20% }
  - { link: duplicate, probability: 10% }
  - { link: reorder, probability: 20%, spread: 50ms }
outages:
  - { host: host-1, at: 1s, until: 2s }
  - { host: host-4, at: 3s, until: 3500ms }
stop_at: 30s
checks: [delivery_integrity, no_duplication, sender_belief, bounded_buffers, { conservation: { within: 15s, complete: true } }]
expect: { warnings: [incomplete_work] }
