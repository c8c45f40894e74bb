# All-to-all voting: 9 million pairs of replicas exchange two small messages for each request.
title: 3,000 PBFT replicas order three requests
seed: 1
platform: { star: { hosts: 3001, latency: 10ms } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 3000, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 1s, payload: 512B } }
stop_at: 10s
checks: [agreement, { progress: { within: 5s } }]
