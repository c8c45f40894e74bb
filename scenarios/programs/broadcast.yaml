# Programs in Python as agents. They tell each other each element once and have no timers, so a network that loses nothing
# is what they need.
title: five programs that broadcast
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: n, count: 5, program: [../../tests/programs/node.py, broadcast], speaks: maelstrom }
  - { group: c, count: 5, stack: [maelstrom_client], maelstrom_client: { workload: broadcast, rate: 20, time_limit: 5s, calm: 1s } }
stop_at: 10s
checks: [programs, operations, set_full]
