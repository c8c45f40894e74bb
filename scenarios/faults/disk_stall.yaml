# No disk finishes a sync for one second. Requests wait, and complete when the stall ends.
title: all disks stall
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: replica, count: 3, stack: [raft], disk: { sync: 5ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 100, every: 20ms } }
faults:
  - { behaviour: disk_stall, agents: replica, at: 610ms, lasts: 1s }
heal_at: 2s
stop_at: 6s
checks: [agreement, durability, { progress: { within: 2s } }]
