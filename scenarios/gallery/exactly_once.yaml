# Links lose, duplicate and reorder messages, and one peer is cut off for a second. Every message still arrives exactly once.
title: exactly-once delivery despite loss and a partition
agents:
  - { group: peer, count: 6, stack: [exactly_once, traffic], workload: { rate: 300/s, duration: 4s } }
faults:
  - { link: loss, probability: 20% }
  - { link: duplicate, probability: 10% }
  - { link: reorder, probability: 20%, spread: 50ms }
  - { link: partition, between: ["peer[0]", "peer[1..5]"], from: 1s, until: 2s }
