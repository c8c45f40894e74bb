seed: 1
python: [ballots.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: node, count: 3, stack: [ballots] }
stop_at: 3s
checks: [one_value]
