# Replica 2 misses the whole change, and learns of it from a snapshot.
seed: 1
platform: { star: { hosts: 6, latency: 1ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { first_leader: 0, history: 2 }
    members: "replica[0..2]"
    changes: [{ at: 500ms, add: "replica[3..4]", remove: "replica[0..1]" }]
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 8, every: 300ms } }
faults:
  - { behaviour: crash_recover, agents: "replica[2]", at: 400ms, until: 3s }
stop_at: 8s
checks: [agreement, certificates, configuration, { progress: { within: 5s } }]
