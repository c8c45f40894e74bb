# Each message has its own fixed timer and a deadline. Peers restart with their state, but lose their timers.
x-components: [at_least_once]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 2
    stack: [at_least_once, traffic]
    at_least_once: { timeout: 50ms, deadline: 5s, confirm: true, window: 4, buffer: 16 }
    traffic: { burst: 3 }
    workload: { requests: 12, every: 20ms }
checks: [delivery_recovery]
explore: { schedules: 50000 }
expect: { verdict: pass }
