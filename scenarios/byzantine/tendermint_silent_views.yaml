# A replica is silent in every second view, and honest in the others.
title: Tendermint with a replica that is silent in some views
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { f: 1, timeout: 50ms, gossip: 100ms }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all, retry: 400ms }, workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: silent_views, agents: "replica[2]", every: 2, offset: 0 }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 5s } }]
