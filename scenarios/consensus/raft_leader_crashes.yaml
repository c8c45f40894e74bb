# Whoever is elected does not lead for long: the first leader dies in the middle of its term, and what the second one says to the
# others is lost after a while. Nobody needs to know before the run who they will be.
title: Raft with successive leader failures
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { f: 2 } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { retry: 200ms }, workload: { requests: 50, every: 100ms } }
faults:
  - { behaviour: crash, agents: "replica[leader]", when: { view: 1, nth: 20 } }
  - { link: partition, senders: "replica[leader]", when: { view: 2, nth: 20.. } }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, { progress: { within: 1s } }]
