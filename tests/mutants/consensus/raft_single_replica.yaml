# The only replica loses power while it syncs the second write.
title: one replica loses power during a sync
seed: 1
platform: { star: { hosts: 2, latency: 1ms } }
agents:
  - { group: replica, count: 1, stack: [raft], disk: { sync: 10ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 1s, start: 1s } }
faults:
  - { behaviour: power_failure, agents: replica, at: 2008ms, lasts: 100ms, keeps: 0 }
stop_at: 6s
checks: [agreement, durability, { progress: { within: 2s } }]
