# The messages are published during a partition. The other side pulls them when it ends.
title: peers pull messages across a healed partition
platform: { star: { latency: 5ms } }
agents:
  - { group: peer, count: 100, stack: [pull, gossip_peer], gossip_peer: { messages: 3, every: 200ms } }
faults: [{ link: partition, between: ["peer[0..49]", "peer[50..99]"], until: 1s }]
