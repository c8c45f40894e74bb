title: two-phase commit in Python, no fault
seed: 1
python: [commit.py]
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: node, count: 3, stack: [commit], disk: { sync: 1ms }, workload: { requests: 4, every: 100ms } }
stop_at: 5s
checks: [agreement]
