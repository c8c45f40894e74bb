# Both instances of replica 3 are honest. The first deals with replicas 0 and 2, the second with replica 1; what they
# say agrees as long as the primary says one thing. The client deals with the first, and needs two equal answers of
# four.
title: twin instances of a backup
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: twins, agents: "replica[3]" }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
