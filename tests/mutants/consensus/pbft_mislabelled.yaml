# The primary of view 0 proposes under digests of nothing. Whoever looks refuses, and the next primary does better; what
# is decided without looking can never be executed.
title: a primary that mislabels its proposals
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 300ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2 } }
faults:
  - { behaviour: mislabelling_primary, agents: "replica[0]" }
stop_at: 12s
checks: [agreement, validity, integrity, { progress: { within: 8s } }]
