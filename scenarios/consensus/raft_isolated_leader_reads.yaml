# The leader is cut off from the other replicas, but not from the clients. No majority acknowledges its leader checks,
# so it answers no read, and it steps down after an election timeout. The reads are answered once there is a new leader.
title: an isolated Raft leader answers no reads and steps down
seed: 1
agents:
  - { group: replica, count: 3, stack: [raft], raft: { reads: read_index, check_quorum: true, first_leader: 0 } }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { read_only: 80% }
    workload: { requests: 100, every: 10ms }
faults:
  - { link: partition, between: ["replica[0]", "replica[1..2]"], from: 300ms, until: 1500ms }
stop_at: 10s
checks: [agreement, belief, { progress: { within: 5s } }]
expect:
  values: { outcome.consensus.reads_completed: 154 }
