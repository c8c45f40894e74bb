# The leader is killed during a sync. It recovers everything that it wrote, including the entry that was not synced.
title: the leader is killed and recovers from its disk
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: replica, count: 3, stack: [raft], disk: { sync: 5ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 100, every: 20ms } }
faults:
  - { behaviour: process_kill, agents: "replica[leader]", at: 603ms, lasts: 500ms }
heal_at: 2s
stop_at: 6s
checks: [agreement, durability, { progress: { within: 2s } }]
