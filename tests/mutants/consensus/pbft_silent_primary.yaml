# The primary says nothing, so it has to be given up.
title: a silent primary
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2 } }
faults:
  - { behaviour: silent, agents: "replica[0]" }
stop_at: 20s
checks: [agreement, validity, integrity, { deadlock: { quiet: 5s } }]
