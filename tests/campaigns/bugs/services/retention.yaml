seed: 1
python: [retention.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: node, count: 3, stack: [retention] }
stop_at: 5s
checks: [atomic]
