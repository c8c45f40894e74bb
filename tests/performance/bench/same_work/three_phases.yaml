title: the model of python/simpy_three_phases.py
platform: { star: { latency: 500us, bandwidth: 1Gbps } }
network: { header: 0B }
agents:
  - { group: replica, count: 5, stack: [plain_votes] }
  - { group: client, stack: [plain_votes], workload: { requests: 10000, every: 1ms, arrivals: poisson } }
stop_at: 20s
