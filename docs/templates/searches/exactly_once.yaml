# Full windows and delayed acknowledgements, while peers restart without their state.
x-components: [exactly_once, traffic]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { window: 4, credit: 3 }
    traffic: { burst: 3 }
    workload: { requests: 12, every: 20ms }
checks: [{ conservation: { complete: true } }]
explore: { schedules: 60000, lost_state: [peer] }
expect: { verdict: pass }
