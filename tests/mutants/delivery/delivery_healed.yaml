title: a partition outlasts the retry schedule, and the workload outlasts the partition
platform: { star: { latency: 10ms } }
agents:
  - group: producer
    stack: [exactly_once, fifo, traffic]
    exactly_once: { timeout: 200ms, attempts: 3 }
    traffic: { to: consumer }
    workload: { requests: 80, every: 100ms }
  - { group: consumer, stack: [exactly_once, fifo, traffic] }
faults: [{ link: partition, between: [producer, consumer], from: 4s, until: 7s }]
