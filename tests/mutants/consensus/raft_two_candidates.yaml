# Replicas 0 and 1 do not hear each other, but replica 2 hears both, and both want its vote in the same term. Each has a
# client of its own.
title: two candidates
seed: 11
platform: { star: { hosts: 5, latency: 10ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { election_spread: 50ms } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 20 } }
faults:
  - { link: partition, between: ["replica[0]", ["replica[1]", "client[1]"]], until: 8s }
  - { link: partition, between: ["replica[1]", "client[0]"], until: 8s }
heal_at: 8s
stop_at: 15s
checks: [agreement, validity, integrity]
