# The replacement of a dead replica votes at once. A majority of the four members then needs it, so nothing is committed while
# it receives the state.
title: a new Raft replica votes before it has caught up
platform: { star: { bandwidth: 100Mbps } }
agents:
  - group: replica
    count: 4
    stack: [raft]
    raft: { state: 50MB, history: 10, first_leader: 0, catch_up: false }
    members: "replica[0..2]"
    changes: [{ at: 2s, add: "replica[3]" }, { at: 8s, remove: "replica[2]" }]
  - { group: client, stack: [consensus_client], workload: { rate: 20/s, duration: 10s } }
faults: [{ behaviour: crash, agents: "replica[2]", at: 1s }]
