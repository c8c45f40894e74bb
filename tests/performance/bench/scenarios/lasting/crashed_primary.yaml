include: regions.yaml
title: PBFT replicas replace a crashed primary
crypto: { sign: 25us, verify: 60us }
agents:
  - { group: replica, count: 300, stack: [pbft], handling: 5us }
  - group: client
    count: 10
    stack: [consensus_client]
    workload: { arrivals: poisson, rate: 10/s, duration: 5s, payload: 512B }
faults:
  - { behaviour: crash, agents: "replica[leader]", at: 2s }
