# All five replicas lose power at once, twice, in the middle of the workload. Each recovers its last snapshot and the
# entries after it, and no acknowledged write is lost.
title: Raft, every replica loses power
seed: 1
platform: { star: { hosts: 7, latency: 1ms } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { history: 10, state: 100kB }, disk: { sync: 5ms } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { retry: 200ms }, workload: { requests: 60, every: 50ms } }
faults:
  - { behaviour: power_failure, agents: replica, at: 1006ms, lasts: 200ms }
  - { behaviour: power_failure, agents: replica, at: 2511ms, lasts: 200ms }
stop_at: 6s
checks: [agreement, durability, integrity, total_order, certificates, belief, { progress: { within: 2s } }]
