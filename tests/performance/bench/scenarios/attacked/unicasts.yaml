title: each peer sends 20 messages to random peers
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: peer, count: 1000, stack: [exactly_once, traffic], traffic: { pattern: random },
      workload: { requests: 20, every: 250ms } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: withhold_acks, agents: peer, count: 5% }
  - { behaviour: replay_late, after: 5, agents: peer, count: 5% }
