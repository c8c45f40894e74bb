# PBFT on links that lose a fifth of all messages for the whole run, with a delivery layer that sends them again: it
# behaves as on a good network, only slower. See pbft_without_layer.yaml.
title: consensus over lossy links with delivery guaranteed
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - group: replica
    count: 4
    stack: [exactly_once, witness, pbft]
    exactly_once: { timeout: 5ms, confirm: true }
    pbft: { f: 1, view_timeout: 2s, resend: 2s }
  - group: client
    count: 2
    stack: [exactly_once, witness, consensus_client]
    exactly_once: { timeout: 5ms, confirm: true }
    consensus_client: { retry: 2s }
    workload: { requests: 100, every: 50ms, payload: 100B }
faults:
  - { link: loss, probability: 20% }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, { progress: { within: 500ms } }, no_duplication, delivery_integrity, sender_belief, { conservation: { within: 5s, complete: true } }]
