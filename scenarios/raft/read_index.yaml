# Four of five requests are reads. The leader answers each after a majority has acknowledged a new heartbeat, so a read
# takes one round trip among the replicas and no log entry. Try `--set agents.replica.raft.reads=lease` and `=log`.
title: Raft, reads by ReadIndex across a leader crash
seed: 1
platform: { star: { hosts: 7, latency: 5ms } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { reads: read_index } }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { read_only: 80%, retry: 200ms }
    workload: { requests: 50, every: 100ms, start: 1s }
faults:
  - { behaviour: crash, agents: "replica[leader]", at: 3s }
stop_at: 8s
checks: [agreement, belief, { progress: { within: 2s } }]
