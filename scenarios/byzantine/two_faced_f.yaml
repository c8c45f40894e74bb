# Two of seven replicas, as many as seven bear, are two-faced and collude: each part of the honest sees two liars who agree
# with it. The parts are three and two, so one of them reaches a quorum of five with the liars and the other is one short.
# Safety holds, whatever the parts are: compare two_faced_f_plus_1.yaml.
title: PBFT tolerates f equivocating replicas
seed: 7
platform: { star: { hosts: 9, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2 }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: two_faced, agents: "replica[0..1]" }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief]
