seed: 1
python: [mail_drop.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: node, count: 1, stack: [mail_drop] }
  - { group: sender, count: 1, stack: [mail_sender], workload: { requests: 2, every: 500ms } }
stop_at: 20s
checks: [once]
