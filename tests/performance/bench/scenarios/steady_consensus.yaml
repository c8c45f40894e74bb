title: five replicas order 1,000 requests per second
seed: 1
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 5, stack: [pbft] }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { outstanding: 16 }
    workload: { requests: 20000, every: 1ms, payload: 100B }
stop_at: 22s
checks: [agreement, total_order, { progress: { within: 10s } }]
