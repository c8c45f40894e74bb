# Broadcasts and their answers fill a small buffer, and some are given up.
x-components: [causal]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, causal, traffic]
    exactly_once: { attempts: 4 }
    causal: { algorithm: matrix, buffer: 4 }
    traffic: { pattern: all, answers: 40%, generations: 3 }
    workload: { requests: 8, every: 20ms }
checks: [delivery_recovery]
explore: { schedules: 40000 }
expect: { verdict: pass }
