title: the first 10 primaries of 100 PBFT replicas equivocate
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 100, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5, every: 500ms } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: equivocate, agents: "replica[0..9]" }
