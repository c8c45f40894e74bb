title: five heights, each executed before the next
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { batch: 1 }, execution: { per_block: 100ms, lag: 0 } }
  - { group: client, stack: [consensus_client], workload: { requests: 5, burst: 5 } }
expect:
  values: { work_timing.requests.latency_ns.max: 670ms..671ms }
