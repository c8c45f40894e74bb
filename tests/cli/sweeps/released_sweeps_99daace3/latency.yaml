scenario: raft.yaml
set: { agents.client.workload.requests: 20 }
parameters: [grid: { platform.star.latency: [5ms, 10ms] }]
repetitions: 3
metrics: { median: { path: performance.latency_ns.p50, unit: ms } }
