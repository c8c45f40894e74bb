# Four replicas, two on either side of a broken network, each side with a client. Neither is a majority.
title: two halves
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [raft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10 } }
faults:
  - { link: partition, between: [["replica[0..1]", "client[0]"], ["replica[2..3]", "client[1]"]], from: 500ms, until: 3s }
heal_at: 3s
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 3s } }]
