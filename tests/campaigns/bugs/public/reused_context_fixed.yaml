python: [reused_context.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: node, count: 3, stack: [store], store: { fixed: true } }
  - { group: client, count: 2, stack: [store_client], workload: { requests: 6, every: 100ms } }
heal_at: 4s
stop_at: 6s
checks: [linearizable]
