# The first proposer commits to fragments that are no codeword, so every honest replica rejects its root. The second signs two
# roots. The network duplicates messages, and a duplicate fragment must not count.
title: Byzantine origins of coded proposals
seed: 1
platform: { star: { hosts: 8, latency: 5ms, bandwidth: 100Mbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 7, stack: [coded, tendermint] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 14, every: 1s, payload: 100kB } }
faults:
  - { behaviour: invalid_codeword, agents: "replica[1]" }
  - { behaviour: two_roots, agents: "replica[2]" }
  - { link: duplicate, probability: 30%, within: 1ms }
stop_at: 40s
checks: [agreement, validity, integrity, total_order, { progress: { within: 10s } }, coded_consistency]
