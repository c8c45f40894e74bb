scenario: raft.yaml
parameters: [grid: { "faults[0].probability": [1%, 70%] }]
repetitions: 2
metrics: { sent: metrics.messages_sent }
