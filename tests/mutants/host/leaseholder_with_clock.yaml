# The leader, replica[0], is cut off with a reader. Its lease must end before the others elect a leader and commit a write.
# Only the leader has a clock of its own: followers with equally slow clocks would refuse to vote until the lease has ended.
title: a leaseholder with an ordinary clock that is cut off
seed: 2
platform: { star: { hosts: 5, latency: 1ms } }
agents:
  - group: replica
    count: 3
    stack: [raft]
    raft: { reads: lease, first_leader: 0, check_quorum: true, election_timeout: 1s, election_spread: 300ms, heartbeat: 100ms }
  - { group: writer, count: 1, stack: [consensus_client], consensus_client: { retry: 50ms }, workload: { requests: 3, every: 1500ms, start: 2s } }
  - { group: reader, count: 1, stack: [consensus_client], consensus_client: { read_only: 100% }, workload: { requests: 80, every: 50ms, start: 2s } }
faults:
  - { behaviour: clock_drift, agents: "replica[0]", rate: 0.99995 }
  - { link: partition, between: [["replica[0]", reader], ["replica[1..2]", writer]], from: 3300ms, until: 7s }
heal_at: 7s
stop_at: 11s
checks: [agreement, belief, { progress: { within: 3s } }]
