# One request among a thousand replicas: two million messages for one decision. The access links carry them one after the
# other, which is where most of the time goes: a replica hears 999 prepares and 999 commits over 1 Gbit/s.
title: 1,000 PBFT replicas agree on one request
seed: 1
platform: { star: { hosts: 1001, latency: 500us, spread: 100ns, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 1000, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 }, consensus_client: { retry: 10s } }
stop_at: 5s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
