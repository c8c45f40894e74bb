python: [pause.py]
agents:
  - { group: peer, count: 2, stack: [traffic], workload: { requests: 20, every: 100ms } }
  - { group: idler, stack: [pause] }
stop_at: 10s
