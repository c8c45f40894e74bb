# Bundles that are spread, repeated and submitted in order, with a Byzantine replica.
x-components: [consensus_client]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - group: client
    count: 4
    stack: [consensus_client]
    consensus_client: { mempool: true, bundle: { bytes: 1kB, wait: 50ms } }
    workload: { requests: 6, every: 40ms, payload: 400B }
explore: { schedules: 15000 }
expect: { verdict: pass }
