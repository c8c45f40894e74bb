platform:
  regions:
    names: [a, b, c]
    round_trips: [[30ms, 200ms, 120ms], [200ms, 80ms, 240ms], [120ms, 240ms, 20ms]]
agents:
  - { group: replica, count: 1000, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5, every: 1s, payload: 256B } }
