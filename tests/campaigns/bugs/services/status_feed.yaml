seed: 1
python: [status_feed.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: node, count: 3, stack: [status_feed] }
stop_at: 10s
