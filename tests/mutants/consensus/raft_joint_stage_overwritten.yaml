# Only the leader holds the joint stage. Its successor overwrites that entry, and cannot reach the newcomers for a while.
seed: 1
platform: { star: { hosts: 6, latency: 1ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { first_leader: 0 }
    members: "replica[0..2]"
    changes: [{ at: 500ms, add: "replica[3..4]", remove: "replica[0..1]" }]
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 8, every: 300ms } }
faults:
  - { link: partition, agents: "replica[0]", from: 507ms, until: 1500ms }
  - { link: partition, agents: "replica[3..4]", from: 507ms, until: 3s }
stop_at: 8s
checks: [agreement, certificates, configuration, { progress: { within: 5s } }]
