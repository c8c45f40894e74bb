# loses state: replica
title: simplex with snapshots
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [simplex], simplex: { history: 0 } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 2, every: 10s } }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, belief, { progress: { within: 5s } }]
