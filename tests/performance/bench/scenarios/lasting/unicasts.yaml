include: regions.yaml
title: peers send 1,000 messages per second to each other
agents:
  - group: peer
    count: 1000
    stack: [exactly_once, fifo, traffic]
    handling: 5us
    traffic: { pattern: random }
    workload: { arrivals: poisson, rate: 1000/s, duration: 30s, payload: 1kB }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: peer, count: 3%, at: 5s }
  - { behaviour: omit, agents: peer, count: 2%, sends: 20% }
  - { behaviour: delay, agents: peer, count: 2%, by: 10ms, spread: 200ms }
  - { behaviour: withhold_acks, agents: peer, count: 3% }
