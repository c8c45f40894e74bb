title: the first 20 primaries of 200 PBFT replicas are silent
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 200, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5, every: 500ms } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: silent, agents: "replica[0..19]" }
