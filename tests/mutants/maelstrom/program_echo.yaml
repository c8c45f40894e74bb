title: programs in Python, echo
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: n, count: 1, program: [../../programs/node.py, echo], speaks: maelstrom }
  - { group: c, count: 6, stack: [maelstrom_client], maelstrom_client: { workload: echo, rate: 60, time_limit: 3s, calm: 1s } }
stop_at: 10s
checks: [programs, operations, echoes]
