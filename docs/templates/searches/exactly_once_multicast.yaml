# Multicasts are given up after few attempts, so the receivers have to skip gaps.
# The timer is fixed: after a long delay, an adaptive one can wait longer than `delivery_recovery` does, with a full buffer.
edition: 4
x-components: [exactly_once, per_key]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, per_key, traffic]
    exactly_once: { confirm: true, attempts: 3, window: 4, buffer: 8, timer: fixed }
    per_key: { buffer: 2 }
    traffic: { pattern: all, burst: 3, keys: 2 }
    workload: { requests: 10, every: 50ms }
checks: [delivery_recovery]
explore: { schedules: 16000, crashes: { peer: 1 }, lost_state: [peer] }
expect: { verdict: pass }
