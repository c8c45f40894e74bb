# The leader, replica[0], is cut off with a reader while its clock runs at half speed. Its lease of 0.9 s lasts 1.8 s, so
# it still answers reads after the others have elected a leader and committed a write (TiKV issue 964).
# Repair: `--set agents.replica.raft.max_drift=50%`.
title: Raft, a lease on a slow clock
seed: 2
platform: { star: { hosts: 5, latency: 1ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { reads: lease, election_timeout: 1s, election_spread: 300ms, heartbeat: 100ms } }
  - { group: writer, count: 1, stack: [consensus_client], consensus_client: { retry: 50ms }, workload: { requests: 3, every: 1s, start: 2s } }
  - { group: reader, count: 1, stack: [consensus_client], consensus_client: { read_only: 100% }, workload: { requests: 60, every: 50ms, start: 2s } }
faults:
  - { link: partition, between: [["replica[0]", reader], ["replica[1..2]", writer]], from: 2950ms, until: 6s }
  - { behaviour: clock_drift, agents: "replica[0]", rate: 0.5, from: 2950ms, until: 6s }
heal_at: 6s
stop_at: 10s
checks: [agreement, belief, { progress: { within: 3s } }]
expect:
  verdict: fail
  because: the leader's clock is slower than `max_drift` allows
  checks: { belief: fail }
  warnings: [unsafe_option]
