# External programs speak Maelstrom's protocol. Replace the shipped program with your own.
# Each node is a process, so your program decides how many fit into the memory.
agents:
  - { group: n, count: 3, program: [tests/programs/node.py, broadcast], speaks: maelstrom }
  - group: c
    stack: [maelstrom_client]
    maelstrom_client: { workload: broadcast, rate: 10, time_limit: 2s, calm: 1s }
faults:
  - { link: jitter, mean: 5ms }
  # - { link: loss, probability: 10% }   # the shipped program does not retransmit
stop_at: 10s
checks: [programs, operations, set_full]
