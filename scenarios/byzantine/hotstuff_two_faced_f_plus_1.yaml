# This one must fail: three of seven, one more than seven bear, have two faces, and both parts of the honest ones decide.
title: f + 1 equivocating replicas break agreement in HotStuff
seed: 7
platform: { star: { hosts: 9, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [hotstuff], hotstuff: { f: 2, timeout: 50ms, timeout_max: 1s }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all, retry: 400ms }, workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: two_faced, agents: "replica[0..2]" }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, forensics]
expect:
  verdict: fail
  because: three of seven lie, and seven bear two; the honest ones can prove it
  checks: { agreement: fail, total_order: fail, durability: fail, forensics: pass }
