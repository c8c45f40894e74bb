# The leader's clock stops for three seconds. It still answers messages, but sends no heartbeats, so the others elect a new leader.
title: a Raft leader whose clock freezes
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 5, stack: [raft], clock: { drift: 200ppm } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 4, every: 2s } }
faults:
  - { behaviour: clock_freeze, agents: "replica[leader]", from: 2500ms, lasts: 3s }
stop_at: 10s
checks: [agreement, validity, total_order, belief, { progress: { within: 2s } }]
