# A replica that was cut off comes back in a later term than the others, and with nothing of what they have committed.
title: a stranger wants to lead
seed: 1
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50 } }
faults:
  - { link: partition, between: ["replica[2]", ["replica[0..1]", "client[0]"]], until: 3s }
heal_at: 3s
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 3s } }]
