# Two clients ask at the same time, so that one slot is in its second phase when the other is in its first.
title: two slots at once
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], handling: 100us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 5 } }
stop_at: 3s
checks: [agreement, validity, integrity, progress]
