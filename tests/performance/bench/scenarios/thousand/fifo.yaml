include: regions.yaml
title: 1,000 peers, of which 100 are Byzantine, each send 10 messages per second for 20 s
agents:
  - group: peer
    count: 1000
    stack: [exactly_once, fifo, traffic]
    traffic: { pattern: random }
    workload: { arrivals: poisson, rate: 10000/s, duration: 20s, payload: 256B }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: withhold_acks, agents: peer, count: 4% }
  - { behaviour: slot_equivocation, agents: peer, count: 3%, probability: 20% }
  - { behaviour: replay_late, agents: peer, count: 3%, after: 20 }
