title: the power fails between two requests, when nine blocks are finished
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft], disk: { sync: 0s }, execution: { per_block: 400ms } }
  - { group: client, stack: [consensus_client], workload: { requests: 10, every: 1s } }
faults: [{ behaviour: power_failure, agents: replica, at: 8600ms, lasts: 10ms }]
expect:
  values: { work_timing.requests.latency_ns.max: 450ms..451ms }
