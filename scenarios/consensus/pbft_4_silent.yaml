# PBFT does not need its silent replica: three of four are a quorum. The price is that the slowest of the three now decides
# how long a round takes.
title: PBFT with one of four replicas silent
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: silent, agents: "replica[3]" }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
