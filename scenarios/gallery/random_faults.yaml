# Each seed of `conclave swarm` samples a few of these faults for one replica and the links. `conclave run` injects none.
title: PBFT under random faults
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 3s } }
heal_at: 3s
swarm:
  of: replica
  victims: 0..1
  faults: 1..3
  draw:
    - { behaviour: crash, at: 0s..2s }
    - { behaviour: equivocate }
    - { behaviour: omit, sends: 10%..90% }
    - { link: loss, probability: 0%..10%, until: 3s }
