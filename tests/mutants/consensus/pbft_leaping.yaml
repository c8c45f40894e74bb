# The primary of view 0 proposes for slot 20 000. Within its window a replica need not bother.
title: a primary that leaps ahead
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2 } }
faults:
  - { behaviour: leaping_primary, agents: "replica[0]" }
stop_at: 8s
checks: [agreement, validity, integrity, { progress: { within: 3s } }]
