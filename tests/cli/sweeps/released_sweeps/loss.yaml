scenario: raft.yaml
set: { stop_at: 9s }
parameters: [grid: { "faults[0].probability": [0%, 60%] }]
repetitions: 2
metrics: { sent: metrics.messages_sent }
