# Replica 0 leads view 0 with two minds: both hold its keys, and each backup hears one of them or the other. The backups
# find proposals that contradict each other, prove it to anyone who asks, and go on without it.
title: an equivocating PBFT primary is detected
seed: 7
platform: { star: { hosts: 7, latency: 500us, spread: 10us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms, resend: 100ms } }
  - group: client
    count: 3
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 500ms }
    workload: { requests: 10, every: 50ms }
faults:
  - { behaviour: twins, agents: "replica[0]" }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, { accountability: { least: 1 } }, belief, { progress: { within: 10s } }]
