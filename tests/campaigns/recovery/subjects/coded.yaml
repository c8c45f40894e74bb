# loses state: replica
title: Tendermint with coded proposals
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [coded, tendermint] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2, every: 10s, payload: 20kB } }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, { progress: { within: 5s } }, coded_consistency]
