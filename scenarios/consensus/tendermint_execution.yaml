# As in CometBFT, a replica executes each block before it begins the next height. Without `--swarm` nothing fails.
title: Tendermint executes each block before the next height
seed: 7
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - group: replica
    count: 4
    stack: [tendermint]
    disk: { sync: 1ms }
    execution: { per_block: 40ms, per_request: 5ms, lag: 0 }
  - { group: client, stack: [consensus_client], workload: { requests: 100, rate: 50/s } }
swarm:
  of: replica
  victims: 1..1
  faults: 1..4
  draw:
    - { behaviour: crash, at: 0s..2s }
    - { behaviour: crash_recover, at: 0s..1s, until: 1s..2s, state: kept }
    - { behaviour: power_failure, agents: replica, at: 0s..2s, lasts: 1ms..500ms }
    - { behaviour: pause, from: 0s..1s, until: 1s..2s }
    - { behaviour: slow, by: 1ms..10ms }
    - { behaviour: equivocate, share: 10%..90% }
    - { behaviour: twins, split: drawn }
    - { link: loss, probability: 1%..20%, until: 2s }
    - { link: partition, between: ["replica[0..1]", "replica[2..3]"], from: 0s..1s, until: 1s..2s }
heal_at: 3s
