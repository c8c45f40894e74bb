# The smallest Raft that bears two crashed replicas: five of them. Nothing goes wrong here: after one election a client asks
# fifty times. A request takes one round trip between client and leader and one between leader and followers.
title: Raft with five replicas
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { f: 2 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
