# Tasks keep arriving, and those of a crashed robot are allocated again.
x-components: [cbba]
platform: { star: { latency: 1ms } }
agents:
  - group: robot
    count: 3
    stack: [cbba]
    cbba: { tasks: 2, capacity: 2, operations: 100Mf }
    workload: { requests: 3, every: 500ms }
explore: { schedules: 35000, crashes: { robot: 1 } }
expect: { verdict: pass }
