# Replica 2 is dead, and replica 3 replaces it in two changes. The newcomer needs 4 s for the state, and gets its vote only
# afterwards. Meanwhile replicas 0 and 1 continue to commit.
title: Raft, a dead replica is replaced
seed: 1
platform: { star: { hosts: 5, latency: 500us, bandwidth: 100Mbps } }
agents:
  - group: replica
    count: 4
    stack: [raft]
    raft: { state: 50MB, history: 10, first_leader: 0 }
    members: "replica[0..2]"
    changes:
      - { at: 2s, add: "replica[3]" }
      - { at: 8s, remove: "replica[2]" }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 4 }, workload: { requests: 200, every: 50ms } }
faults:
  - { behaviour: crash, agents: "replica[2]", at: 1s }
stop_at: 20s
checks: [agreement, total_order, certificates, configuration, belief, { progress: { within: 6s } }]
