# One replica answers clients before anyone can, and lies. Nobody believes it, for it is alone.
title: a replica that lies to clients
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3 } }
faults:
  - { behaviour: false_replier, agents: "replica[1]" }
stop_at: 10s
checks: [agreement, validity, integrity, belief]
