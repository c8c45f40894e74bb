# replica[2] misses the block of slot 6 and does not vote for it, while the three others certify it.
title: one validator misses a leader's block
seed: 1
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [mysticeti], mysticeti: { timeout: 2ms, fetch_delay: 10ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, every: 1ms } }
faults:
  - { link: loss, senders: "replica[0]", receivers: "replica[2]", kinds: [mysticeti_block], when: { slot: 6, nth_on_link: 1 } }
