title: replicas order five requests
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 1000, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5, every: 500ms } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: equivocate, agents: replica, count: 5% }
  - { behaviour: two_faced, agents: replica, count: 5% }
