# A hundred thousand replicas agree on one request with twenty thousand million messages: `make big`, a quarter of an hour, 6 GB.
title: one decision among a hundred thousand replicas
seed: 1
platform: { star: { hosts: 100001, latency: 1ms, spread: 1ns, bandwidth: 100Gbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 100000, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 } }
stop_at: 10s
checks: [agreement, validity, integrity, progress]
