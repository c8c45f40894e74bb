# Two members broadcast at once, and any one member may be Byzantine.
x-components: [bracha]
platform: { star: { latency: 5ms } }
agents:
  - { group: member, count: 4, stack: [bracha], bracha: { origins: 2 }, workload: { requests: 4, every: 100ms } }
explore: { schedules: 100000 }
expect: { verdict: pass }
