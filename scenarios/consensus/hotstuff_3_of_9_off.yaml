# Nine replicas tolerate two faults. With three down there are six left, and HotStuff needs seven votes: n - f, more than
# two thirds. Nothing may be decided, although six are enough for any two quorums to share an honest replica.
title: HotStuff with 3 of 9 replicas down
seed: 11
platform: { star: { hosts: 10, latency: 1ms } }
agents:
  - { group: replica, count: 9, stack: [hotstuff] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 50ms } }
outages:
  - { host: host-0, at: 0s }
  - { host: host-4, at: 0s }
  - { host: host-8, at: 0s }
stop_at: 20s
checks: [agreement, { progress: { within: 5s } }]
expect:
  verdict: fail
  because: six of nine replicas are no quorum
  checks: { progress: fail }
  values: { outcome.consensus.rounds_decided: 0 }
  warnings: [incomplete_work]
