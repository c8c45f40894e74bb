# The leader crashes after it has answered a write, before a heartbeat has told the followers its commit index. A read
# waits for the next leader, whose leader check returns while its no-op is still being synced.
title: a read at a new leader
seed: 2
platform: { star: { hosts: 5, latency: 1ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { reads: read_index, heartbeat: 100ms, election_timeout: 300ms }, disk: { sync: 10ms } }
  - { group: writer, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1, start: 1s } }
  - { group: reader, count: 1, stack: [consensus_client], consensus_client: { read_only: 100%, retry: 10ms }, workload: { requests: 1, start: 1025ms } }
faults:
  - { behaviour: crash, agents: "replica[leader]", at: 1020ms }
stop_at: 3s
checks: [agreement, belief, { progress: { within: 1s } }]
