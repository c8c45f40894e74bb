title: one request, before which empty slots are decided
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [mysticeti], execution: { per_block: 40ms, per_request: 5ms } }
  - { group: client, stack: [consensus_client], workload: { requests: 1 } }
expect:
  values: { work_timing.requests.latency_ns.max: 115ms..116ms }
