title: 1,000 replicas in four regions order two requests
seed: 1
platform:
  regions:
    names: [a, b, c, d]
    round_trips: [[4ms, 64ms, 112ms, 148ms], [64ms, 4ms, 172ms, 108ms], [112ms, 172ms, 4ms, 246ms], [148ms, 108ms, 246ms, 4ms]]
agents:
  - { group: replica, count: 1000, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 2, every: 20s, payload: 256B } }
