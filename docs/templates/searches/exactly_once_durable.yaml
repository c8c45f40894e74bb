# Messages, their order and their confirmations must survive power failures.
x-components: [exactly_once, fifo]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, fifo, traffic]
    exactly_once: { durable: true, confirm: true, window: 4 }
    fifo: { buffer: 2 }
    traffic: { burst: 3, answers: 30% }
    disk: { sync: 2ms }
    workload: { requests: 12, every: 20ms }
checks: [{ conservation: { complete: true } }]
explore: { schedules: 40000 }
expect: { verdict: pass }
