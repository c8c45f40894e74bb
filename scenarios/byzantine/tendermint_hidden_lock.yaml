# Until 2 s replica 1 alone sees quorums, as the liar gives its votes to nobody else and two honest replicas do not hear each other.
# What it is locked on, nobody else can know of then; from 2 s on everyone must go on all the same.
title: Tendermint with a hidden lock
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { f: 1, timeout: 50ms, gossip: 100ms }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all, retry: 400ms }, workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: hidden_lock, agents: "replica[3]", confidant: "replica[1]", roles: [vote, proposal, new_view] }
  - { link: partition, between: ["replica[0]", "replica[2]"], until: 2s }
heal_at: 2s
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 10s } }]
