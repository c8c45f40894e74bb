# An impatient replica repeats its first view change for ever. The others must stay in their view.
edition: 2
title: PBFT with stale view changes
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: impatient, agents: "replica[2]", factor: 1000 }
  - { behaviour: forge_view_change, agents: "replica[2]", forgery: stale }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 2s } }]
