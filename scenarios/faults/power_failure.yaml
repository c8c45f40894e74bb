# All replicas lose power at once, twice. Each keeps its synced writes and a random prefix of the others.
title: all replicas lose power
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: replica, count: 3, stack: [raft], disk: { sync: 4ms, jitter: { distribution: pareto, mean: 1ms, alpha: 1.5, cap: 100ms } } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 100, every: 20ms } }
faults:
  - { behaviour: power_failure, agents: replica, at: 603ms, lasts: 100ms }
  - { behaviour: power_failure, agents: replica, at: 1503ms, lasts: 100ms }
heal_at: 2s
stop_at: 6s
checks: [agreement, durability, { progress: { within: 2s } }]
