# Duplicates arrive after the window has moved on, or after their sender has lost its state.
x-components: [at_most_once]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 2
    stack: [at_most_once, traffic]
    at_most_once: { window: 4 }
    traffic: { burst: 3 }
    workload: { requests: 12, every: 20ms }
checks: [delivery_recovery]
explore: { schedules: 100000, lost_state: [peer] }
expect: { verdict: pass }
