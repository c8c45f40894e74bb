# As tendermint_locked.yaml, but the two replicas that are locked and have not decided lose power before round 1. Syncs
# delay the honest prevotes, so the proposal of round 1 is already on their disks.
title: locks must outlive a power failure
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint], disk: { sync: 100us } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
faults:
  - { behaviour: tendermint_amnesiac, agents: "replica[2]" }
  - { link: partition, senders: "replica[0]", receivers: "replica[1..3]", from: 3ms, until: 20s }
  - { behaviour: power_failure, agents: ["replica[1]", "replica[3]"], at: 100ms, lasts: 50ms, keeps: 0 }
heal_at: 20s
stop_at: 60s
checks: [agreement, validity, integrity, { progress: { within: 30s } }]
