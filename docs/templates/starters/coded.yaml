# Replicas spread large proposals as erasure-coded fragments.
platform: { star: { latency: 5ms, bandwidth: 100Mbps } }
agents:
  - { group: replica, count: 10, stack: [coded, tendermint] }
  - { group: client, stack: [consensus_client], workload: { rate: 1/s, duration: 8s, payload: 1MB } }
faults:
  - { behaviour: crash, agents: "replica[9]", at: 2s }
  - { link: loss, probability: 2% }
