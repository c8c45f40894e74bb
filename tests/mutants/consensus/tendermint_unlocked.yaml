# Nobody hears replica 0. Round 0: it locks the first proposal, for which it has heard three prevotes, and the traitor alone
# precommits it too: two precommits are not enough to decide. Round 1: the others, who are not locked, decide the traitor's.
title: two precommits are not a quorum
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint] }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
faults:
  - { behaviour: tendermint_amnesiac, agents: "replica[2]" }
  - { link: partition, senders: "replica[0]", receivers: "replica[1..3]", until: 20s }
heal_at: 20s
stop_at: 60s
checks: [agreement, validity, integrity, { progress: { within: 30s } }]
