scenario: raft.yaml
set: { platform: { regions: { file: common/rtt.csv, hosts: 3 } } }
metrics: { sent: metrics.messages_sent }
