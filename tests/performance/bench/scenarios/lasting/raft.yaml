include: regions.yaml
title: Raft replicas order 20 requests per second
agents:
  - { group: replica, count: 1000, stack: [raft], handling: 5us }
  - group: client
    count: 10
    stack: [consensus_client]
    workload: { arrivals: poisson, rate: 20/s, duration: 30s, payload: 512B }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: replica, count: 3%, at: 5s }
  - { behaviour: omit, agents: replica, count: 2%, sends: 20% }
  - { behaviour: delay, agents: replica, count: 2%, by: 10ms, spread: 200ms }
  - { behaviour: crash, agents: replica, count: 3%, at: 10s }
