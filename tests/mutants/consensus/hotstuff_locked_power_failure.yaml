# Only replica 0 knows that its first block is decided, because it is cut off before view 4. The others are locked
# on that block when they lose power.
title: locks must outlive a power failure
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { timeout: 100ms }, disk: { sync: 100us } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 1s } }
faults:
  - { link: partition, senders: "replica[0]", receivers: "replica[1..3]", from: 7ms, until: 5s }
  - { behaviour: power_failure, agents: "replica[1..3]", at: 20ms, lasts: 20ms, keeps: 0 }
heal_at: 5s
stop_at: 60s
checks: [agreement, validity, integrity, { progress: { within: 10s } }]
