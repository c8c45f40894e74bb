# The smallest chained HotStuff: four replicas bear one Byzantine one. Two clients ask fifty times each. A request is decided
# seven message delays after its block is proposed, and each view costs three proposals and three votes.
title: HotStuff with four replicas
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
crypto: { signatures: ed25519, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { f: 1, timeout: 100ms }, handling: 2us }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { ask: all }
    workload: { requests: 50, every: 100ms, payload: 100B }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
