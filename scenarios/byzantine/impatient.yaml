# The timers of replica 2 fire 1,000 times too soon, so it asks for a new view while the first request is still on its way.
# Nobody else does: one of four is less than f + 1, and the primary stays.
title: PBFT with a replica that starts view changes early
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: impatient, agents: "replica[2]", factor: 1000 }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 2s } }]
