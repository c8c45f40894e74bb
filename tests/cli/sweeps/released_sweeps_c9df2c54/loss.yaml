scenario: raft.yaml
parameters: [grid: { "faults[0].probability": ["0%", "70%"] }]
repetitions: 2
until: { metric: sent, rel_ci: 0.5, max: 3 }
metrics: { sent: metrics.messages_sent }
