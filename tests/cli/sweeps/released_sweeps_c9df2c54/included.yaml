scenario: raft.yaml
parameters: [grid: { include: [short.yaml] }]
metrics: { sent: metrics.messages_sent }
