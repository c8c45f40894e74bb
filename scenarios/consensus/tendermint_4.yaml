# The smallest Tendermint: four replicas bear one Byzantine one. Two clients ask fifty times each. A height is decided three message
# delays after its proposal, with 27 messages.
title: Tendermint with four replicas
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
crypto: { signatures: ed25519, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { f: 1, timeout: 100ms }, handling: 2us }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { ask: all }
    workload: { requests: 50, every: 100ms, payload: 100B }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
