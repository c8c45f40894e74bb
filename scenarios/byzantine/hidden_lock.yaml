# Until the network heals at 2 s, replica 1 alone sees quorums: the liar gives its votes to nobody else, and replica 2 and the
# primary do not hear each other. What replica 1 is bound to, nobody else can know of then.
title: PBFT with a hidden lock
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: hidden_lock, agents: "replica[3]", confidant: "replica[1]" }
  - { link: partition, between: ["replica[0]", "replica[2]"], kinds: [prepare, commit], until: 2s }
heal_at: 2s
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief]
