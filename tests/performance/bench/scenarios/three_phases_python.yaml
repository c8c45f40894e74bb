title: five replicas in Python vote in three phases, under Poisson load
seed: 1
python: [../python/three_phases.py]
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 5, stack: [three_phases] }
  - { group: client, count: 1, stack: [three_phases], workload: { requests: 10000, every: 1ms, arrivals: poisson } }
stop_at: 20s
