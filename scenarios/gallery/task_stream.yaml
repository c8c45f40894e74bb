# Tasks keep arriving at robots that allocate them with CBBA. One robot crashes while it holds tasks, and the others take them over.
title: robots serve a stream of tasks and replace one that crashes
seed: 7
agents:
  - group: robot
    count: 8
    stack: [cbba]
    cbba: { tasks: 0, capacity: 2, operations: 2Gf }
    overlay: { random_regular: { degree: 3 } }
    workload: { requests: 4, every: 1s }
faults: [{ behaviour: crash, agents: "robot[2]", at: 3500ms }]
expect:
  values: { outcome.bundles.reallocated: 1.. }
