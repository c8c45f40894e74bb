title: programs in Python, lin-kv
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: n, count: 3, program: [../../programs/node.py, lin-kv], speaks: maelstrom }
  - { group: c, count: 6, stack: [maelstrom_client], maelstrom_client: { workload: lin-kv, rate: 60, time_limit: 3s, calm: 1s } }
  - { group: lin-kv, count: 1, stack: [maelstrom_kv] }
stop_at: 10s
checks: [programs, operations, linearizable]
