title: the peers send about 20 broadcasts in all
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: peer, count: 1000, stack: [exactly_once, sequencer, traffic], traffic: { pattern: all },
      workload: { arrivals: poisson, rate: 4/s, duration: 5s } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: withhold_acks, agents: peer, count: 5% }
  - { behaviour: replay_late, after: 5, agents: peer, count: 5% }
