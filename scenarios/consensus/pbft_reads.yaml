# Four of five requests only read, and are answered without being ordered: one round trip instead of five message delays.
# A read that meets a write under way may find replicas of two minds; it is then ordered like any other.
title: PBFT with read-only requests
seed: 7
platform: { star: { hosts: 9, latency: 500us, spread: 10us } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], handling: 2us }
  - group: client
    count: 5
    stack: [consensus_client]
    consensus_client: { read_only: 80% }
    workload: { requests: 100, every: 20ms, payload: 100B }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, belief, { progress: { within: 1s } }]
