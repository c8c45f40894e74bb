# Three of seven replicas equivocate, which is one more than PBFT tolerates. They form a quorum with each half of the honest ones.
title: too many Byzantine replicas break agreement in PBFT
seed: 7
agents:
  - { group: replica, count: 7, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
faults: [{ behaviour: two_faced, agents: "replica[0..2]" }]
expect:
  because: three of seven replicas are Byzantine, and PBFT tolerates two
  checks: { agreement: fail, total_order: fail, durability: fail }
