# Two of seven replicas cast no votes, except before replica 1. The five others are just a quorum, so the slowest of them, at
# the end of the longest link, decides how fast everyone is.
title: PBFT with withheld votes
seed: 7
platform: { star: { hosts: 8, latency: 500us, spread: 1ms } }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: withhold_votes, agents: "replica[2..3]", except: ["replica[1]"] }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
