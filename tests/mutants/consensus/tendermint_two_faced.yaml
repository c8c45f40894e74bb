# The first proposer proposes one value to one honest replica and another to two, and votes for both, twice. The smaller side
# must stay one vote short.
title: a Tendermint proposer with two faces
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint] }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 2 } }
faults:
  - { behaviour: tendermint_two_faced, agents: "replica[1]" }
stop_at: 30s
checks: [agreement, validity, integrity, { progress: { within: 20s } }]
