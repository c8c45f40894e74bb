# One request among a thousand replicas. Four views of 999 proposals and 999 votes instead of the two million messages of
# pbft_1000.yaml; certificates are one combined signature.
title: 1,000 HotStuff replicas agree on one request
seed: 1
platform: { star: { hosts: 1001, latency: 500us, spread: 100ns, bandwidth: 1Gbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 1000, stack: [hotstuff] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 }, consensus_client: { ask: all, retry: 10s } }
stop_at: 5s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
