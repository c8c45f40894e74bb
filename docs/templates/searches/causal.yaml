# Chains of unicasts among three peers. Headers have little room, so some messages wait for a permit.
x-components: [causal]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, causal, traffic]
    causal: { algorithm: hybrid, dependencies: 2 }
    traffic: { pattern: random, burst: 2, answers: 60%, generations: 4 }
    workload: { requests: 8, every: 20ms }
checks: [{ conservation: { complete: true } }, delivery_recovery]
explore: { schedules: 35000, lost_state: [peer] }
expect: { verdict: pass }
