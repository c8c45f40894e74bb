# Two of seven replicas lie, as many as seven can bear, and they lie together: the primary proposes one request to two
# honest backups and another to three, and a backup votes for both. The smaller side must stay one vote short.
title: a primary with two faces and a backup that flatters
seed: 7
platform: { star: { hosts: 9, latency: 500us } }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2 } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { behaviour: equivocating_primary, agents: "replica[0]" }
  - { behaviour: flatterer, agents: "replica[1]" }
checks: [agreement, validity, integrity]
