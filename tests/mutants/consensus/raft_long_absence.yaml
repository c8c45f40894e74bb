title: a follower under load misses more entries than the leader keeps
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [raft], raft: { history: 8 } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 8 }, workload: { requests: 600, start: 1500ms, every: 1ms } }
faults:
  - { behaviour: crash_recover, agents: "replica[3]", at: 1500ms, lasts: 100ms }
stop_at: 20s
checks: [agreement, integrity, total_order, { progress: { within: 5s } }]
