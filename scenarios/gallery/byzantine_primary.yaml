# The README's example. The primary starts to send conflicting proposals after 2 s, and crashes after 5 s.
title: the primary of PBFT equivocates and then crashes
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 10s } }
faults:
  - { behaviour: equivocate, agents: "replica[0]", from: 2s }
  - { behaviour: crash, agents: "replica[0]", at: 5s }
