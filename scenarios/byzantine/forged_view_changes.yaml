# Two impatient replicas of seven forge what they say about views: one names a view far ahead, the other quotes proofs that
# prove nothing. Both sign it. The others must neither follow nor fall.
title: PBFT with forged view changes
seed: 7
platform: { star: { hosts: 8, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: impatient, agents: "replica[5..6]", factor: 1000 }
  - { behaviour: forge_view_change, agents: "replica[5]", forgery: ahead }
  - { behaviour: forge_view_change, agents: "replica[6]", forgery: proof }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 2s } }]
