# Two of seven replicas tell some that they vote for the proposal and others that they vote for another digest, all of it
# signed. The same truth becomes the same lie, so the lies support each other; five honest voters are a quorum all the same.
title: PBFT with conflicting votes
seed: 7
platform: { star: { hosts: 8, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: equivocate, agents: "replica[5..6]", kinds: [prepare, commit] }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
