# From 1 s to 3 s the first two of five replicas are cut off, whoever leads. The other three are a majority and go on; when the
# network is well again, the two learn what they have missed, and a leader of an old term steps down.
title: Raft recovers from a partition
seed: 7
platform: { star: { hosts: 7, latency: 500us, spread: 10us } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { f: 2, pre_vote: true, check_quorum: true }, handling: 2us }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { retry: 200ms }
    workload: { requests: 50, every: 100ms }
faults:
  - { link: partition, between: ["replica[0..1]", "replica[2..4]"], from: 1s, until: 3s }
heal_at: 3s
stop_at: 10s
checks: [agreement, validity, integrity, total_order, { certificates: { quorum: majority } }, belief, deadlock, { progress: { delta: 10ms, deltas: 100 } }]
