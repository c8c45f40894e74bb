scenario: raft.yaml
parameters: [grid: { agents.replica.count: [3, 5] }]
metrics: { sent: metrics.messages_sent }
