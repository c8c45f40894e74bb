# The proposals of views 0 and 1 are lost, so the group changes its view twice. Instead of asking for view 2, replica 3
# repeats its first view change. The others must reach view 2 without it.
title: PBFT with stale view changes
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1, view_timeout: 100ms }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { retry: 100ms }, workload: { requests: 20, every: 100ms } }
faults:
  - { link: loss, probability: 100%, kinds: [pre_prepare], when: { view: 0..1 } }
  - { behaviour: forge_view_change, agents: "replica[3]", forgery: stale }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 2s } }]
