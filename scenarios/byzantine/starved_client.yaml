# The primary ignores whatever client 1 has signed, whoever brings it, and serves client 0. It must be replaced for the sake
# of one client.
title: PBFT with a primary that ignores one client
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: starve, agents: "replica[0]", victims: ["client[1]"] }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief]
