title: CBBA allocates 20 tasks; it tolerates only silent agents
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: robot, count: 300, stack: [cbba], cbba: { tasks: 20 } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: silent, agents: robot, count: 10% }
