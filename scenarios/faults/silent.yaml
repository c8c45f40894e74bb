# From 1 s until 3 s replica 3 hears everything and says nothing: three of four are a quorum. Afterwards it votes
# again as if nothing had been, because it has heard all the while.
title: a backup that is temporarily silent
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: silent, agents: "replica[3]", from: 1s, until: 3s }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
