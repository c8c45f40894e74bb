# As replace_dead_replica.yaml, but the newcomer votes at once. A majority of the four members then needs it, so nothing is
# committed while it receives the state.
title: Raft, a dead replica is replaced without catch-up
seed: 1
platform: { star: { hosts: 5, latency: 500us, bandwidth: 100Mbps } }
agents:
  - group: replica
    count: 4
    stack: [raft]
    raft: { state: 50MB, history: 10, first_leader: 0, catch_up: false }
    members: "replica[0..2]"
    changes:
      - { at: 2s, add: "replica[3]" }
      - { at: 8s, remove: "replica[2]" }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 4 }, workload: { requests: 200, every: 50ms } }
faults:
  - { behaviour: crash, agents: "replica[2]", at: 1s }
stop_at: 20s
checks: [agreement, total_order, certificates, configuration, belief, { progress: { within: 6s } }]
