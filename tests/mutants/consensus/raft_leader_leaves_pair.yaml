# The leader of two members removes itself.
seed: 1
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: replica, count: 2, stack: [raft], raft: { first_leader: 0 }, changes: [{ at: 500ms, remove: "replica[0]" }] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 4, every: 300ms } }
stop_at: 6s
checks: [agreement, certificates, configuration, { progress: { within: 4s } }]
