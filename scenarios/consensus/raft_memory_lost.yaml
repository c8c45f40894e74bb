# Raft must write its log to disk before it answers. Here all replicas come back with an empty one and fill slots again
# that were decided before. No replica is Byzantine, but the loss of state violates agreement.
title: Raft, all replicas restart without state
seed: 5
platform: { star: { hosts: 6, latency: 1ms } }
agents:
  - { group: replica, count: 5, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { retry: 300ms }, workload: { requests: 40, every: 100ms } }
faults:
  - { behaviour: crash_recover, agents: replica, at: 2s, until: 2200ms, state: lost }
stop_at: 10s
checks: [agreement]
expect:
  verdict: fail
  because: no replica keeps its decisions
  checks: { agreement: fail, integrity: fail, total_order: fail, durability: fail }
