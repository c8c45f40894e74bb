# Replica 0 leads views 1 to 4 and commits its block at 7 ms, and from 6.5 ms on nobody hears of it any more. The next leader
# starts a branch at the genesis block: the others must remember that they are locked.
title: a branch beside a committed block
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff] }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
faults:
  - { behaviour: hotstuff_forker, agents: "replica[1]", blocks: 4, reveal: 1000 }
  - { link: partition, between: ["replica[0]", "replica[1..3]"], from: 6500us, until: 8s }
heal_at: 8s
stop_at: 60s
checks: [agreement, validity, integrity, forensics, { progress: { within: 40s } }]
