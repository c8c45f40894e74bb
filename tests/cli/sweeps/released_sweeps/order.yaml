scenario: raft.yaml
parameters:
  - grid: { platform.star.latency: [1ms, 9ms] }
  - grid: { platform: [{ star: { hosts: 8, latency: 2ms } }] }
metrics: { sent: metrics.messages_sent }
