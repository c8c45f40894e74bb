# A receiver's disk must remember what was delivered. No layer above it discards a duplicate.
x-components: [exactly_once]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { durable: true, window: 4 }
    traffic: { burst: 3 }
    disk: { sync: 2ms }
    workload: { requests: 12, every: 20ms }
checks: [{ conservation: { complete: true } }]
explore: { schedules: 50000 }
expect: { verdict: pass }
