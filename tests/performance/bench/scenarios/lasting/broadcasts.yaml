include: regions.yaml
title: peers order ten broadcasts per second
agents:
  - group: peer
    count: 1000
    stack: [exactly_once, sequencer, traffic]
    handling: 5us
    traffic: { pattern: all }
    workload: { arrivals: poisson, rate: 10/s, duration: 30s, payload: 1kB }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: peer, count: 3%, at: 5s }
  - { behaviour: omit, agents: peer, count: 2%, sends: 20% }
  - { behaviour: delay, agents: peer, count: 2%, by: 10ms, spread: 200ms }
  - { behaviour: withhold_acks, agents: peer, count: 3% }
