seed: 1
python: [vote.py]
platform: { star: { hosts: 12, latency: 1ms } }
agents:
  - { group: node, count: 2, stack: [vote] }
  - { group: voter, count: 5, stack: [voter] }
stop_at: 1s
checks: [one_winner]
