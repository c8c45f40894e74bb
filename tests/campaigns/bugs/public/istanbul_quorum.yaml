seed: 1
python: [istanbul_quorum.py]
platform: { star: { hosts: 5 } }
agents:
  - { group: validator, count: 5, stack: [istanbul], istanbul: { fixed: false } }
stop_at: 1s
checks: [agreement]
