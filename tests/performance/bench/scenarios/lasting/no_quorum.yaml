include: regions.yaml
title: PBFT replicas lose their quorum
crypto: { sign: 25us, verify: 60us }
agents:
  - { group: replica, count: 150, stack: [pbft], handling: 5us }
  - group: client
    count: 10
    stack: [consensus_client]
    workload: { arrivals: poisson, rate: 10/s, duration: 5s, payload: 512B }
faults:
  - { behaviour: crash, agents: "replica[90..149]", at: 2s }
expect: { because: no quorum is left, checks: { progress: fail } }
