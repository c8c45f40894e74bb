# The first leader crashes, and so does its successor. Three of five replicas remain, which is still a majority.
title: two Raft leaders crash
agents:
  - { group: replica, count: 5, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { rate: 20/s, start: 1s, duration: 7s } }
faults:
  - { behaviour: crash, agents: "replica[leader]", at: 2s }
  - { behaviour: crash, agents: "replica[leader]", at: 5s }
