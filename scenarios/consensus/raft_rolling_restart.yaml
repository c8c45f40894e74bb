# One replica after the other is restarted with what it had on disk. All are held to their promises, before and after.
title: Raft, a rolling restart
seed: 5
platform: { star: { hosts: 6, latency: 1ms } }
agents:
  - { group: replica, count: 5, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { retry: 300ms }, workload: { requests: 60, every: 100ms } }
faults:
  - { behaviour: crash_recover, agents: "replica[0]", at: 1s, until: 1500ms }
  - { behaviour: crash_recover, agents: "replica[1]", at: 2s, until: 2500ms }
  - { behaviour: crash_recover, agents: "replica[2]", at: 3s, until: 3500ms }
  - { behaviour: crash_recover, agents: "replica[3]", at: 4s, until: 4500ms }
  - { behaviour: crash_recover, agents: "replica[4]", at: 5s, until: 5500ms }
stop_at: 12s
checks: [agreement, validity, integrity, total_order, { certificates: { quorum: majority } }, belief, { progress: { within: 3s } }]
