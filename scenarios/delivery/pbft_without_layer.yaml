# The same as pbft_with_layer.yaml without the layer: PBFT repeats by itself what its own timers find missing, every two
# seconds here. It stays safe, but half a second is not enough any more: `progress` must fail.
title: consensus over lossy links without a delivery layer
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - group: replica
    count: 4
    stack: [pbft]
    pbft: { f: 1, view_timeout: 2s, resend: 2s }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { retry: 2s }
    workload: { requests: 100, every: 50ms, payload: 100B }
faults:
  - { link: loss, probability: 20% }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, { progress: { within: 500ms } }]
expect:
  because: PBFT repairs a loss only after two seconds
  checks: { progress: fail }
  warnings: [incomplete_work]
