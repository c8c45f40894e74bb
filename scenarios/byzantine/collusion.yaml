# Two of seven replicas follow one plan that is drawn from the seed: in each view both behave, are silent, withhold votes from
# the same victims, starve them, or lie to them. Try other seeds.
title: PBFT with f colluding replicas
seed: 7
platform: { star: { hosts: 8, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: collude, agents: "replica[5..6]" }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
