python: [qbft.py]
agents:
  - { group: node, count: 4, stack: [qbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { rate: 5/s, duration: 4s } }
