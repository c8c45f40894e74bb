title: the reliable FIFO delivery of python/simpy_families.py
platform: { star: { latency: 5ms, bandwidth: 1Gbps } }
network: { header: 0B }
agents:
  - { group: peer, count: 1000, stack: [plain_fifo], workload: { rate: 10000/s, duration: 10s } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 20ms }
stop_at: 20s
