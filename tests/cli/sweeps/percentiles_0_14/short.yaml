scenario:
  platform: { star: { hosts: 2, latency: 1us } }
  agents:
    - { group: a, count: 1, stack: [traffic], traffic: { to: b }, workload: { requests: 10, every: 100ms } }
    - { group: b, count: 1, stack: [traffic] }
  faults: [{ link: jitter, distribution: exponential, mean: 10ms }]
  stop_at: 2s
parameters: [grid: { "faults[0].mean": [10ms, 20ms] }]
repetitions: 2
metrics: { p99: { path: performance.latency_ns.p99, unit: ms } }
