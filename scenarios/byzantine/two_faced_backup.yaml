# Conflicting votes: the primary is honest, and a backup has two faces. The second, which only replica 3 sees, hears nothing
# of the primary, so that it has little to say; the first votes. The three honest replicas are a quorum without either.
title: PBFT with an equivocating backup
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: two_faced, agents: "replica[2]" }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
