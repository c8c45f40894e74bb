# The delivery checks judge the messages of an ordinary protocol.
x-components: [witness]
platform: { star: { latency: 5ms } }
agents:
  - group: member
    count: 4
    stack: [exactly_once, fifo, witness, bracha]
    bracha: { origins: 2 }
    workload: { requests: 2, every: 100ms }
explore: { schedules: 25000, byzantine: 0 }
expect: { verdict: pass }
