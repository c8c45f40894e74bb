# Replica 0 is silent in the views that it leads, 0, 4, 8…, and an honest backup in the others.
title: PBFT with a replica that is silent in every fourth view
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: silent_views, agents: "replica[0]", every: 4, offset: 0 }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 5s } }]
