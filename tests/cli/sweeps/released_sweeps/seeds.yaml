scenario: raft.yaml
parameters: [grid: { seed: [3, 9] }]
metrics: { sent: metrics.messages_sent }
