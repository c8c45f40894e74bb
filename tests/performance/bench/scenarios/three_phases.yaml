title: five PBFT replicas under Poisson load, at default options
seed: 1
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 5, stack: [pbft] }
  - group: client
    count: 1
    stack: [consensus_client]
    workload: { requests: 10000, every: 1ms, arrivals: poisson, payload: 100B }
