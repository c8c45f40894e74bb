# Replica 3 falls behind: votes pile up before it. Nobody waits for it, because three others are a quorum.
title: a backup whose every input takes 20 ms
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: slow, agents: "replica[3]", by: 20ms }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
