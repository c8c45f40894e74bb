# One of four replicas has crashed. Its first turn as the proposer costs a timeout. In its later turns, the others
# prevote nil at once.
title: Tendermint skips an absent proposer
seed: 1
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { skip_absent_leaders: true } }
  - { group: client, stack: [consensus_client], workload: { requests: 20, every: 200ms } }
faults:
  - { behaviour: crash, agents: "replica[2]", at: 100ms }
stop_at: 20s
checks: [agreement, integrity, total_order, certificates, { progress: { within: 5s } }]
expect:
  values: { "outcome.consensus.timers[1].stalls": 1, outcome.consensus.requests_completed: 20 }
