title: only two of seven clients get each other's bundles at once, and their receipts arrive four times
agents:
  - { group: replica, count: 7, stack: [pbft] }
  - { group: client, count: 7, stack: [consensus_client], consensus_client: { mempool: true }, workload: { requests: 1 } }
faults:
  - { link: slow, by: 100ms, receivers: "client[2..6]", kinds: [mempool_bundle] }
  - { link: duplicate, copies: 3, kinds: [mempool_receipt] }
