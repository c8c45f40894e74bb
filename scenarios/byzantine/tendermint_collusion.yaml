# Two of seven replicas follow one plan that is drawn from the seed, another in each view. Try other seeds.
title: Tendermint with colluding replicas
seed: 7
platform: { star: { hosts: 9, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [tendermint], tendermint: { f: 2, timeout: 50ms, gossip: 100ms }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all, retry: 400ms }, workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: collude, agents: "replica[5..6]" }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 5s } }]
