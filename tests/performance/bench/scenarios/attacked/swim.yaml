title: SWIM detects 100 crashes; it tolerates no Byzantine member
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: member, count: 1000, stack: [swim] }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: crash, at: 5s, agents: member, count: 10% }
