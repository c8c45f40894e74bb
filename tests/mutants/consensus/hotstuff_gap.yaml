# Replica 0 alone knows the certificate of view 2 and is cut off. The next leader starts a branch at the genesis block and hides its
# certificate, of view 5. Replica 0 returns; in view 9 replica 2 makes the third certificate of a chain with the views 1, 2 and 9,
# and is cut off with it. Then the hidden certificate comes to light: its view lies in the gap, above everyone's lock, so the others
# rightly go on from there.
title: a chain of three with a gap in its views
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff] }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
faults:
  - { behaviour: hotstuff_forker, agents: "replica[1]", reveal: 9 }
  - { link: partition, between: ["replica[0]", "replica[1..3]"], from: 4500us, until: 1500ms }
  - { link: partition, between: ["replica[2]", ["replica[0..1]", "replica[3]"]], from: 3007500us, until: 20s }
heal_at: 20s
stop_at: 200s
checks: [agreement, validity, integrity, { progress: { within: 60s } }]
