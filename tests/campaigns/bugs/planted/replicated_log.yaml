title: Raft in Python, no fault
seed: 1
python: [replicated_log.py]
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: node, count: 3, stack: [replicated_log], disk: { sync: 1ms }, workload: { requests: 4, every: 100ms } }
stop_at: 3s
checks: [agreement]
