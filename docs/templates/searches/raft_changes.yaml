# Two of three members are replaced, while the leader answers reads under a lease and clocks drift.
x-components: [raft]
platform: { star: { latency: 1ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { reads: lease, check_quorum: true, history: 2 }
    members: "replica[0..2]"
    changes: [{ at: 500ms, add: "replica[3..4]", remove: "replica[0..1]" }]
    disk: { sync: 2ms }
    clock: { drift: 4% }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { read_only: 50% }
    workload: { requests: 12, every: 100ms }
explore: { schedules: 5000 }
expect: { verdict: pass }
