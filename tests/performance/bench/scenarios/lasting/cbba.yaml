include: regions.yaml
title: robots on a sparse overlay share 500 tasks
agents:
  - { group: robot, count: 1000, stack: [cbba], handling: 5us, cbba: { tasks: 500 }, overlay: { random_regular: { degree: 6 } } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: robot, count: 4%, at: 200ms }
  - { behaviour: omit, agents: robot, count: 3%, sends: 20% }
  - { behaviour: delay, agents: robot, count: 3%, by: 10ms, spread: 200ms }
