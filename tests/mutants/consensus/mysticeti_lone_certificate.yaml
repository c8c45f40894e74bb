# Two validators miss the first blocks of replica[2], the leader of slot 3, so they see its support at different times. Those that decide
# the slot through an anchor skip it, and replica[1], which falls behind, must do the same in spite of the support that it has seen.
title: a leader whose support the anchor does not reach
seed: 1
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [mysticeti], mysticeti: { timeout: 2ms }, disk: { sync: 200us } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { link: loss, senders: "replica[2]", receivers: ["replica[1]", "replica[3]"], kinds: [mysticeti_block], when: { nth_on_link: 1..4 } }
  - { link: loss, senders: "replica[1]", receivers: ["replica[0]", "replica[3]"], kinds: [mysticeti_fetch], when: { nth_on_link: 1 } }
