# After 2 s there are three of four replicas: a quorum, but not one more may go.
title: a backup that crashes permanently
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: crash, agents: "replica[3]", at: 2s }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
