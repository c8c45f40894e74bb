# Only the link between the leader, replica[0], and replica[2] is cut. replica[1] renews the lease and yet votes for
# replica[2], which commits a write before the old leader learns of the new term (SOFAJRaft issue 25).
# Repair: `--set agents.replica.raft.sticky_leader=true`, the default with leases.
title: Raft, a vote during a lease
seed: 2
platform: { star: { hosts: 5, latency: 1ms } }
agents:
  - group: replica
    count: 3
    stack: [raft]
    raft: { reads: lease, sticky_leader: false, election_timeout: 1s, election_spread: 300ms, heartbeat: 400ms }
  - { group: writer, count: 1, stack: [consensus_client], consensus_client: { retry: 20ms }, workload: { requests: 2, every: 1500ms, start: 2s } }
  - { group: reader, count: 1, stack: [consensus_client], consensus_client: { read_only: 100% }, workload: { requests: 100, every: 20ms, start: 3s } }
faults:
  - { link: partition, between: ["replica[0]", ["replica[2]", writer]], from: 3s, until: 6s }
  - { link: partition, between: ["replica[1]", writer], from: 3s, until: 6s }
heal_at: 6s
stop_at: 12s
checks: [agreement, belief, { progress: { within: 5s } }]
expect:
  verdict: fail
  because: a follower votes although it has just acknowledged a lease
  checks: { belief: fail }
  warnings: [unsafe_option]
