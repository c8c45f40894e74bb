# Each seed of `conclave swarm` divides some of these behaviours between two replicas of seven. Combined attacks reach
# states that no single one does, such as a vote that one replica sees late and nobody else sees at all.
# As it stands, nobody misbehaves.
title: Mysticeti with random combinations of behaviours in two replicas of seven
platform: { star: { latency: 2ms } }
agents:
  - { group: replica, count: 7, stack: [mysticeti] }
  - { group: client, count: 3, stack: [consensus_client], workload: { requests: 5, every: 200ms } }
swarm:
  of: replica
  victims: 2..2
  faults: 2..6
  draw:
    - { behaviour: withhold_votes }
    - { behaviour: withhold_votes, except: ["replica[5]"] }
    - { behaviour: hidden_lock, confidant: "replica[1]" }
    - { behaviour: late_votes, margin: 1ms..10ms }
    - { behaviour: delay, by: 1ms..2s }
    - { behaviour: silent_views, every: 2..4 }
    - { behaviour: starve, victims: ["client[0]", "replica[4]"] }
    - { behaviour: collude }
    - { behaviour: impatient, factor: 2..200 }
    - { behaviour: forge_view_change }
    - { behaviour: equivocate }
    - { behaviour: twins, split: drawn }
    - { behaviour: two_faced }
