# Each seed of `conclave swarm` divides some of these behaviours between two members of seven.
# As it stands, nobody misbehaves.
title: Bracha's broadcast with random combinations of behaviours in two members of seven
platform: { star: { latency: 2ms } }
agents:
  - { group: member, count: 7, stack: [bracha], workload: { requests: 5, every: 200ms } }
swarm:
  of: member
  victims: 2..2
  faults: 2..6
  draw:
    - { behaviour: withhold_votes }
    - { behaviour: withhold_votes, except: ["member[5]"] }
    - { behaviour: hidden_lock, confidant: "member[1]" }
    - { behaviour: delay, by: 1ms..2s }
    - { behaviour: starve, victims: ["member[4]"] }
    - { behaviour: collude }
    - { behaviour: equivocate }
    - { behaviour: twins, split: drawn }
    - { behaviour: two_faced }
