seed: 1
python: [election.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: node, count: 3, stack: [election] }
stop_at: 3s
checks: [one_leader]
