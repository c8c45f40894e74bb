# Each proposal of 1 MB is cut into fragments, of which any 6 restore it. Votes and the client's messages go directly.
title: Tendermint with erasure-coded proposals
seed: 1
platform: { star: { hosts: 17, latency: 5ms, bandwidth: 100Mbps } }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 16, stack: [coded, tendermint], handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 4, every: 4s, payload: 1MB } }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, { progress: { within: 3s } }, coded_consistency]
