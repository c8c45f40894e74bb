# Five of seven replicas give their vote to nobody: a candidate has its own and one more at most, so nobody ever leads.
title: Raft, votes withheld by 5 of 7
seed: 3
platform: { star: { hosts: 8, latency: 1ms } }
agents:
  - { group: replica, count: 7, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 100ms } }
faults:
  - { behaviour: withhold_votes, agents: "replica[2..6]" }
stop_at: 5s
checks: [agreement, { progress: { within: 2s } }]
expect:
  verdict: fail
  because: no candidate can have a majority
  checks: { progress: fail }
  values: { outcome.consensus.rounds_decided: 0 }
  warnings: [incomplete_work]
