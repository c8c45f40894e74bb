# No faults: a starting point for `conclave explore`. One change replaces two of three members, so majorities of the old and
# the new members need not intersect. The short `history` makes replicas that fall behind need a snapshot.
title: Raft, joint consensus
seed: 1
platform: { star: { hosts: 6, latency: 1ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { history: 2 }
    members: "replica[0..2]"
    changes:
      - { at: 500ms, add: "replica[3..4]", remove: "replica[0..1]" }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { retry: 200ms }, workload: { requests: 8, every: 150ms } }
stop_at: 4s
checks: [agreement, total_order, certificates, configuration, belief, { progress: { within: 2s } }]
