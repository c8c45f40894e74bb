# No faults: a starting point for `conclave explore`. The client mixes writes and reads, and its
# short `retry` lets a read wait at the next leader.
title: Raft, three replicas with disks and ReadIndex
seed: 1
platform: { star: { hosts: 4, latency: 1ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { reads: read_index }, disk: { sync: 10ms } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { read_only: 50%, retry: 30ms }, workload: { requests: 4 } }
stop_at: 3s
checks: [agreement, durability, certificates, belief, { progress: { within: 2s } }]
