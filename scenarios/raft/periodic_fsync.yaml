# replica[0] leads and replica[2] is cut off. replica[1] acknowledges a write that it has not synced, and then loses power.
# It forms a majority with replica[2], which fills the same slot with another value. Only one disk has lost data
# (Jepsen, NATS 2.12.1). Repair: `--set agents.replica.raft.fsync=always`, the default.
title: Raft, acknowledgements before the sync
seed: 2
platform: { star: { hosts: 4, latency: 1ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { fsync: periodic, fsync_interval: 1s }, disk: { sync: 2ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2, every: 1s, start: 1100ms } }
faults:
  - { link: partition, between: ["replica[2]", "replica[0..1]"], from: 1050ms, until: 1150ms }
  - { behaviour: power_failure, agents: "replica[1]", at: 1150ms, lasts: 50ms, keeps: 0 }
  - { link: partition, between: ["replica[0]", ["replica[1..2]", client]], from: 1150ms, until: 4s }
heal_at: 4s
stop_at: 6s
checks: [agreement, durability, { progress: { within: 2s } }]
expect:
  verdict: fail
  because: an acknowledged write was not synced
  checks: { agreement: fail, total_order: fail, durability: fail }
  warnings: [unsafe_option]
