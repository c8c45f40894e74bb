# From 1 s to 3 s seven replicas are split four to three, so neither side has a quorum and nothing is decided. Then the network is
# well, no message takes longer than Δ = 10 ms, and whatever is open or asked from then on is done within 100 Δ: the check counts
# from the healing, and fails as well if a message should take longer than Δ.
title: Tendermint recovers from a partition
seed: 7
platform: { star: { hosts: 9, latency: 500us, spread: 10us } }
crypto: { signatures: modelled, sign: 1us, verify: 5us }
agents:
  - { group: replica, count: 7, stack: [tendermint], tendermint: { f: 2, timeout: 20ms, timeout_step: 10ms, timeout_max: 200ms, gossip: 50ms }, handling: 2us }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 200ms }
    workload: { requests: 50, every: 100ms }
faults:
  - { link: partition, between: ["replica[0..3]", "replica[4..6]"], from: 1s, until: 3s }
heal_at: 3s
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, deadlock, { progress: { delta: 10ms, deltas: 100 } }]
