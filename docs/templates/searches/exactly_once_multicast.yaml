# Multicasts are given up after few attempts, so the receivers have to skip gaps.
x-components: [exactly_once, per_key]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, per_key, traffic]
    exactly_once: { confirm: true, attempts: 3, window: 4, buffer: 8 }
    per_key: { buffer: 2 }
    traffic: { pattern: all, burst: 3, keys: 2 }
    workload: { requests: 10, every: 50ms }
explore: { schedules: 16000, crashes: { peer: 1 }, lost_state: [peer] }
expect: { verdict: pass }
