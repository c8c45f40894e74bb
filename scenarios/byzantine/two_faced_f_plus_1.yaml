# This one must fail: it shows that the adversary is as strong as theory says, and that the checker sees it. Three of seven
# replicas are two-faced, one more than seven bear. Two honest replicas and three liars are a quorum of five, and so are the
# other two with the other faces: both parts decide, each something else.
title: f + 1 equivocating replicas break agreement in PBFT
seed: 7
platform: { star: { hosts: 9, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2 }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: two_faced, agents: "replica[0..2]" }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, forensics]
expect:
  verdict: fail
  because: three of seven lie, and seven bear two; the honest ones can prove it
  checks: { agreement: fail, total_order: fail, durability: fail, forensics: pass }
