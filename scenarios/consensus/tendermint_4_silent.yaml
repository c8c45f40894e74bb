# A silent replica of four proposes in every fourth height: there the others wait for its proposal, prevote and precommit nil, wait
# for the fourth vote, and go on to the next round.
title: Tendermint with one of four replicas silent
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { f: 1, timeout: 50ms }, handling: 2us }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { ask: all }
    workload: { requests: 50, every: 100ms, payload: 100B }
faults:
  - { behaviour: silent, agents: "replica[2]" }
stop_at: 20s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
