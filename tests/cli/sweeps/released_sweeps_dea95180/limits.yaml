scenario: raft.yaml
parameters: [grid: { agents.replica.raft.derive_limits: [false, true] }]
metrics: { sent: metrics.messages_sent }
