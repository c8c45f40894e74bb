python: [go_back_n.py]
agents:
  - { group: node, count: 3, stack: [go_back_n, traffic], workload: { rate: 20/s, duration: 3s } }
