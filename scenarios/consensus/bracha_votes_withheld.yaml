# Two of four keep their echoes and readies to themselves: the other two are no quorum of three, and deliver nothing.
title: Bracha, votes withheld by 2 of 4
seed: 3
platform: { star: { hosts: 4, latency: 1ms } }
agents:
  - { group: replica, count: 4, stack: [bracha], workload: { requests: 2, every: 100ms } }
faults:
  - { behaviour: withhold_votes, agents: "replica[2..3]" }
stop_at: 2s
checks: [{ reliable_broadcast: { within: 1s } }]
expect:
  verdict: fail
  because: two of four are no quorum
  checks: { reliable_broadcast: fail }
  warnings: [incomplete_work]
