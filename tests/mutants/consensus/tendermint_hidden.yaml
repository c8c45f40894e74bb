# Nobody hears replica 0 in round 0, where it locks the first proposal; the traitor makes the others pass on to round 1 and
# falls silent. Two of the three who are left are not locked and propose more; only when replica 0 proposes again what it is
# locked on, with its polka, can all three agree.
title: a lock that only its holder can release
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint] }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
faults:
  - { behaviour: tendermint_amnesiac, agents: "replica[2]", propose: false }
  - { link: partition, senders: "replica[0]", receivers: "replica[1..3]", until: 2200ms }
heal_at: 2200ms
stop_at: 200s
checks: [agreement, validity, integrity, { progress: { within: 60s } }]
