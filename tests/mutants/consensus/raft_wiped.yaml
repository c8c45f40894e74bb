title: a follower loses its log, and is then needed for a majority
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [raft], raft: { first_leader: 0 } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 8 }, workload: { requests: 80, every: 50ms } }
faults:
  - { behaviour: crash_recover, agents: "replica[3]", at: 1s, lasts: 10ms, state: lost }
  - { behaviour: crash, agents: "replica[2]", at: 2s }
stop_at: 20s
checks: [agreement, integrity, total_order, { progress: { within: 5s } }]
