title: a client retries while its request is executed
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft], execution: { per_block: 500ms } }
  - { group: client, stack: [consensus_client], consensus_client: { retry: 100ms }, workload: { requests: 1 } }
expect:
  values: { work_timing.requests.latency_ns.max: 550ms..551ms }
