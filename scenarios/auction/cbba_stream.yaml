# Tasks keep arriving at all robots, which talk only along a random graph. One robot crashes while it holds tasks, and the
# others take them over.
title: robots serve a stream of tasks and replace one that is silent
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: robot
    count: 8
    stack: [cbba]
    cbba: { tasks: 0, capacity: 2, operations: 2Gf }
    overlay: { random_regular: { degree: 3 } }
    workload: { requests: 4, every: 1s }
faults: [{ behaviour: crash, agents: "robot[2]", at: 3500ms }]
stop_at: 60s
checks: [auction_holders, cbba_bundles]
expect:
  values: { outcome.bundles.done: 32, outcome.bundles.reallocated: 2 }
