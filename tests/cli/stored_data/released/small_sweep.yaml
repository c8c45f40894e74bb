scenario: tiny.yaml
parameters: [ { grid: { platform.star.latency: [500us, 1ms] } } ]
repetitions: 2
metrics: { sent: metrics.messages_sent, latency: "max(outcome.consensus.rounds[].latency_ns)" }
