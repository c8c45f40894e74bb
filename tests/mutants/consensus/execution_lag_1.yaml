title: five heights, each ordered while the previous one is executed
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { batch: 1 }, execution: { per_block: 100ms, lag: 1 } }
  - { group: client, stack: [consensus_client], workload: { requests: 5, burst: 5 } }
expect:
  values: { work_timing.requests.latency_ns.max: 550ms..551ms }
