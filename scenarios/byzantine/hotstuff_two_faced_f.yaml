# Two of seven replicas, as many as seven bear, have two faces and collude. At most one part of the honest ones can decide.
title: HotStuff tolerates f equivocating replicas
seed: 7
platform: { star: { hosts: 9, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [hotstuff], hotstuff: { f: 2, timeout: 50ms, timeout_max: 1s }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all, retry: 400ms }, workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: two_faced, agents: "replica[0..1]" }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief]
