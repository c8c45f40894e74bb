# Each second a new validator replaces the oldest one, and the last change moves stake. The first four validators then
# shut down. A change decided at height H applies from height H + 2.
title: Tendermint replaces all four of its validators, one at a time
seed: 1
platform: { star: { hosts: 9, latency: 5ms } }
agents:
  - group: replica
    count: 8
    stack: [tendermint]
    stake: [30, 25, 25, 20, 20, 25, 25, 30]   # of each validator when it joins
    members: "replica[0..3]"
    changes:
      - { at: 1s, add: "replica[4]", remove: "replica[0]" }
      - { at: 2s, add: "replica[5]", remove: "replica[1]" }
      - { at: 3s, add: "replica[6]", remove: "replica[2]" }
      - { at: 4s, add: "replica[7]", remove: "replica[3]" }
      - { at: 5s, stake: { "replica[4]": 35 } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 40, every: 200ms } }
faults:
  - { behaviour: crash, agents: "replica[0..3]", at: 6s }
stop_at: 30s
checks: [agreement, validity, total_order, certificates, configuration, belief, { progress: { within: 1s } }]
