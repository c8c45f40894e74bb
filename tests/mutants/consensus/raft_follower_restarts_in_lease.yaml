# replica[2] does not hear the leader, replica[0]. It asks for votes just after replica[1] has renewed the lease and restarted.
title: a follower restarts during a lease
seed: 2
platform: { star: { hosts: 5, latency: 1ms } }
agents:
  - group: replica
    count: 3
    stack: [raft]
    raft: { reads: lease, first_leader: 0, election_timeout: 1s, election_spread: 1ms, heartbeat: 400ms }
  - { group: writer, count: 1, stack: [consensus_client], consensus_client: { retry: 20ms }, workload: { requests: 2, every: 1500ms, start: 2s } }
  - { group: reader, count: 1, stack: [consensus_client], consensus_client: { read_only: 100% }, workload: { requests: 100, every: 20ms, start: 3s } }
faults:
  - { link: partition, between: ["replica[0]", ["replica[2]", writer]], from: 3s, until: 6s }
  - { link: partition, between: ["replica[1]", writer], from: 3s, until: 6s }
  - { behaviour: crash_recover, agents: "replica[1]", at: 3700ms, lasts: 5ms }
heal_at: 6s
stop_at: 12s
checks: [agreement, belief, { progress: { within: 5s } }]
