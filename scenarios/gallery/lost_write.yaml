# replica[0] leads and replica[2] is cut off. replica[1] acknowledges a write that it has not synced, and then loses power.
# It forms a majority with replica[2], which fills the same slot with another value. The default, `fsync: always`, prevents that.
title: one disk loses a replicated write
platform: { star: { latency: 1ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { fsync: periodic, first_leader: 0 }, disk: { sync: 2ms } }
  - { group: client, stack: [consensus_client], workload: { requests: 2, every: 1s, start: 1100ms } }
faults:
  - { link: partition, between: ["replica[2]", "replica[0..1]"], from: 1050ms, until: 1150ms }
  - { behaviour: power_failure, agents: "replica[1]", at: 1150ms, lasts: 50ms, keeps: 0 }
  - { link: partition, between: ["replica[0]", ["replica[1..2]", client]], from: 1150ms, until: 4s }
expect:
  because: an acknowledged write was not synced
  checks: { agreement: fail, total_order: fail, durability: fail }
  warnings: [unsafe_option]
