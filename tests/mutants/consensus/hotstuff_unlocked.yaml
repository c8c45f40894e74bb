# Replica 0 alone knows the certificate of view 2, which locks it, and is cut off. The next leader starts a branch at the
# genesis block, with the votes of those who are not locked, and falls silent. Its certificate must release the lock, or the
# three who are left never agree again.
title: a lock that a later certificate must release
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff] }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
faults:
  - { behaviour: hotstuff_forker, agents: "replica[1]" }
  - { link: partition, between: ["replica[0]", "replica[1..3]"], from: 4500us, until: 5s }
heal_at: 5s
stop_at: 200s
checks: [agreement, validity, integrity, { progress: { within: 100s } }]
