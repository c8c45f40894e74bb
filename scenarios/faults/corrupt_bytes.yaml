# One flipped bit in 28 makes a vote undecodable; no other survives the check of its signature.
title: a backup whose network card flips a bit of every message
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: corrupt_bytes, agents: "replica[3]" }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
