title: programs in Python, broadcast
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: n, count: 3, program: [../../programs/node.py, broadcast], speaks: maelstrom }
  - { group: c, count: 6, stack: [maelstrom_client], maelstrom_client: { workload: broadcast, rate: 60, time_limit: 3s, calm: 1s } }
stop_at: 10s
checks: [programs, operations, set_full]
