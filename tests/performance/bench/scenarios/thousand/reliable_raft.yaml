include: regions.yaml
title: 300 Raft replicas under exactly_once, of which 30 restart, order 10 requests per second for 20 s
platform: { regions: { hosts: 76 } }
agents:
  - { group: replica, count: 300, stack: [exactly_once, raft] }
  - group: client
    count: 4
    stack: [exactly_once, consensus_client]
    workload: { arrivals: poisson, rate: 10/s, duration: 20s, payload: 256B }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: crash_recover, agents: replica, count: 10%, at: 3s, until: 8s }
