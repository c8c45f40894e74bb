# Four conversations with different orders share one reliable layer.
x-components: [conversations]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, conversations, traffic]
    conversations: { orders: ["strict", "causal", "per_key", "dependencies"] }
    traffic: { pattern: random, burst: 8, "conversations": 4, keys: 3, requires: 50%, answers: 30% }
    workload: { requests: 4, every: 20ms }
checks: [{ conservation: { complete: true } }, delivery_recovery]
explore: { schedules: 25000, lost_state: [peer] }
expect: { verdict: pass }
