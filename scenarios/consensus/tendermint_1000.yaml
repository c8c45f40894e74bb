# One request among a thousand replicas: 999 proposals, then everyone votes before everyone, twice.
title: 1,000 Tendermint replicas agree on one request
seed: 1
platform: { star: { hosts: 1001, latency: 500us, spread: 100ns, bandwidth: 1Gbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 1000, stack: [tendermint] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 }, consensus_client: { ask: all, retry: 10s } }
stop_at: 5s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
