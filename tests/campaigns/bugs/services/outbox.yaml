seed: 1
python: [outbox.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: node, count: 1, stack: [outbox], workload: { requests: 3, every: 1s } }
  - { group: table, count: 1, stack: [order_table] }
  - { group: bus, count: 1, stack: [order_bus] }
stop_at: 10s
checks: [all_announced]
