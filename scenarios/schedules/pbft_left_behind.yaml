# Where anybody reads without ordering, clients believe a quorum of equal replies, also for what is ordered. The primary proposes
# to replicas 1 and 2 only and answers nobody, so two replicas answer and a third is missing: replica 3 sees votes for batches
# that it has never had. Nobody else has a reason to give up on the primary, so the others must send replica 3 what it lacks.
# Berger, Reiser, Bessani, "Making Reads in BFT State Machine Replication Fast, Linearizable, and Live", SRDS 2021.
title: a primary that leaves one replica behind
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 2s, resend: 200ms } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { read_only: 50% }, workload: { requests: 20, every: 1s } }
faults:
  - { behaviour: withhold, agents: "replica[0]", when: { role: proposal }, to: ["replica[3]"] }
  - { behaviour: withhold, agents: "replica[0]", when: { role: reply } }
stop_at: 60s
checks: [agreement, validity, integrity, total_order, certificates, belief, accountability, { progress: { within: 10s } }]
