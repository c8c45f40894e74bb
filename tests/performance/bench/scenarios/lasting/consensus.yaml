include: regions.yaml
title: replicas order 20 requests per second
crypto: { sign: 25us, verify: 60us }
agents:
  - { group: replica, count: 1000, stack: [hotstuff], handling: 5us }
  - group: client
    count: 10
    stack: [consensus_client]
    workload: { arrivals: poisson, rate: 20/s, duration: 30s, payload: 512B }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: replica, count: 3%, at: 2s }
  - { behaviour: omit, agents: replica, count: 2%, sends: 20% }
  - { behaviour: delay, agents: replica, count: 2%, by: 10ms, spread: 200ms }
  - { behaviour: equivocate, agents: replica, count: 3% }
