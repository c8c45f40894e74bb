title: two bundles fill in 100 ms each, and the last one is sealed by its timer
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft], execution: { per_request: 100us } }
  - group: client
    stack: [consensus_client]
    consensus_client: { bundle: { bytes: 10kB, wait: 100ms } }
    workload: { requests: 250, every: 1ms, payload: 100B }
expect:
  # The first transaction waits 99 ms for its bundle, 50 ms for the messages and 10 ms for the executor.
  values: { performance.latency_ns.max: 158ms..161ms }
