# One of four says nothing: three are a quorum.
title: one silent replica
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 5 } }
faults:
  - { behaviour: silent, agents: "replica[3]" }
stop_at: 10s
checks: [agreement, validity, integrity, progress]
