title: five origins broadcast once
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 1000, stack: [bracha], bracha: { origins: 5 }, workload: { requests: 1 } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: equivocate, agents: replica, count: 5% }
  - { behaviour: silent, agents: replica, count: 5% }
