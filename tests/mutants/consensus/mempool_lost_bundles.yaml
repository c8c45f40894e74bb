title: the first copies of all bundles are lost, and one client restarts before it repeats them
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 4, stack: [consensus_client], consensus_client: { mempool: true }, workload: { requests: 1 } }
faults:
  - { link: loss, probability: 100%, kinds: [mempool_bundle], until: 200ms }
  - { behaviour: crash_recover, agents: "client[0]", at: 150ms, until: 300ms, state: kept }
