scenario: raft.yaml
parameters: [grid: { edition: [3, 4], platform.star.latency: [5ms, 50ms] }]
hold: latency = 50ms
metrics: { sent: metrics.messages_sent }
