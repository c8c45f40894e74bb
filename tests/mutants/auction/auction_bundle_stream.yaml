title: CBBA with a workload, a lossy ring and an agent that crashes
seed: 1
platform: { star: { hosts: 6 } }
agents:
  - group: robot
    count: 6
    stack: [cbba]
    cbba: { tasks: 6, neighbours: ring, quiet: 1, operations: 2Gf }
    workload: { requests: 2 }
faults: [{ link: loss, probability: 30% }, { behaviour: crash, agents: "robot[2]", at: 1s }]
stop_at: 60s
checks: [cbba_bundles]
