# The primary runs twice under one name, as honest code: replicas 1 and 2 see one face, replica 3 the other, and the faces
# have heard the two clients in different orders. So for each slot there are two sound proposals. Two honest replicas and the
# primary are a quorum and decide what face 1 says; replica 3 sees three voters for something else than it was proposed, and
# must not decide anything of its own.
title: PBFT with an equivocating primary
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms, payload: 100B } }
faults:
  - { behaviour: two_faced, agents: "replica[0]" }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief]
