# Proposals and votes travel over the mesh. Requests, replies and retransmissions are unicasts, which go directly. All options are
# defaults: the derived timeouts allow for the hops.
title: Tendermint over GossipSub
seed: 1
platform: { star: { hosts: 32, latency: 25ms, bandwidth: 100Mbps } }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 31, stack: [gossipsub, tendermint], overlay: { k_out: { k: 4 } }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 4, every: 1s, payload: 10kB } }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, { progress: { within: 1s } }, { coverage: { within: 1s } }]
