# The proposer of the first height is down from the start. The others time out once, and its mesh peers replace it.
title: Tendermint over GossipSub with a crashed proposer
seed: 1
platform: { star: { hosts: 17, latency: 25ms, bandwidth: 100Mbps } }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 16, stack: [gossipsub, tendermint], overlay: { random_regular: { degree: 4 } }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 4, every: 3s, payload: 1kB } }
faults:
  - { behaviour: crash, agents: "replica[1]", at: 0s }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, { progress: { within: 4s } }, { coverage: { within: 1s } }]
