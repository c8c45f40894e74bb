include: regions.yaml
title: 1,000 Raft replicas, of which 100 crash, order 20 requests per second for 20 s
agents:
  - { group: replica, count: 1000, stack: [raft] }
  - { group: client, count: 4, stack: [consensus_client], workload: { arrivals: poisson, rate: 20/s, duration: 20s, payload: 256B } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: crash, agents: replica, count: 10%, at: 3s }
