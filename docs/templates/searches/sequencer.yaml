# All peers broadcast at once. The sequencer may restart, but keeps its state.
x-components: [sequencer]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, sequencer, traffic]
    sequencer: { buffer: 4 }
    traffic: { pattern: all }
    workload: { requests: 8, every: 20ms }
checks: [{ conservation: { complete: true } }]
explore: { schedules: 60000 }
expect: { verdict: pass }
