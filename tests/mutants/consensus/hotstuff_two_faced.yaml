# The first leader grows two chains at once: one with one honest replica, one with two. The shorter side must stay one vote
# short.
title: a HotStuff leader with two faces
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff] }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 2 } }
faults:
  - { behaviour: hotstuff_two_faced, agents: "replica[0]" }
stop_at: 30s
checks: [agreement, validity, integrity]
