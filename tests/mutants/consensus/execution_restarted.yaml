title: all replicas restart while they execute a block
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft], execution: { per_block: 500ms } }
  - { group: client, stack: [consensus_client], consensus_client: { retry: 100ms }, workload: { requests: 1 } }
faults: [{ behaviour: crash_recover, agents: replica, at: 200ms, until: 400ms, state: kept }]
expect:
  values: { work_timing.requests.latency_ns.max: 910ms..911ms }
