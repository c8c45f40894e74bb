# The primary holds each proposal back by 50 to 100 ms. Four clients ask at once, so proposals overtake each other:
# backups vote on them in whatever order they come, and execute in the order of the sequence numbers.
title: a primary that delays its messages to just below the timeout
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 4, stack: [consensus_client], workload: { requests: 15, every: 100ms, payload: 100B } }
faults:
  - { behaviour: delay, agents: "replica[0]", by: 50ms, spread: 50ms, kinds: [pre_prepare] }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
