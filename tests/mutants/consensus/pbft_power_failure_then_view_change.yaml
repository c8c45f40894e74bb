# Slot 1 is decided and acknowledged. All replicas lose power and that decision, and the primary stays down. The backups
# cannot prepare the slot again in view 0, so only their stored certificates bring it into view 1.
title: prepared certificates must outlive a power failure
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], disk: { sync: 1ms } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 2, every: 200ms } }
faults:
  - { behaviour: power_failure, agents: "replica[1..3]", at: 50ms, until: 100ms, keeps: 0 }
  - { behaviour: crash, agents: "replica[0]", at: 50ms }
  - { link: loss, kinds: [prepare], from: 50ms, when: { view: 0 } }
stop_at: 20s
checks: [durability, agreement, { progress: { within: 10s } }]
