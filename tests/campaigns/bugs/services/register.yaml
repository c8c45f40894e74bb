seed: 1
python: [register.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: node, count: 3, stack: [register], workload: { requests: 2, every: 500ms } }
heal_at: 2s
stop_at: 10s
checks: [linearizable, wait_free]
