title: Raft orders five requests; it tolerates only silent replicas
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 1000, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5, every: 500ms } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: silent, agents: replica, count: 10% }
