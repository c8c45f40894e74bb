# 100 short runs on a platform file.
scenario:
  platform: { file: platforms/wan_5_regions.xml }
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 2s, arrivals: poisson } }
repetitions: 100
metrics: { latency: performance.latency_ns.p50 }
