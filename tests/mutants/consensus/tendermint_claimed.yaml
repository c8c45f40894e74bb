# Round 0: three honest replicas lock the first proposal, and with the traitor's vote replica 0 alone decides it: what it says
# from 2500 us on is lost. Round 1: the traitor proposes something else and claims that round 0 had wanted it.
title: a polka that never was
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint] }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
faults:
  - { behaviour: tendermint_amnesiac, agents: "replica[2]", claim: true }
  - { link: partition, senders: "replica[0]", receivers: "replica[1..3]", from: 2500us, until: 20s }
heal_at: 20s
stop_at: 60s
checks: [agreement, validity, integrity, { progress: { within: 30s } }]
