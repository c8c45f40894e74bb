# Every request finds the group idle, and takes one view.
title: Simplex with four replicas
seed: 1
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [simplex] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, every: 100ms, payload: 100B } }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, nullification, accountability, belief, { progress: { within: 1s } }]
