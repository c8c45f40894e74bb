# The messages are published during a partition. The other side pulls them when it ends.
title: pull gossip catches up after a partition
seed: 1
platform: { star: { hosts: 100, latency: 5ms } }
agents:
  - { group: peer, count: 100, stack: [pull, gossip_peer], gossip_peer: { messages: 3, every: 200ms } }
faults:
  - { link: partition, between: ["peer[0..49]", "peer[50..99]"], until: 1s }
heal_at: 1s
stop_at: 1min
checks: [{ coverage: { within: 2s, catch_up: true } }]
