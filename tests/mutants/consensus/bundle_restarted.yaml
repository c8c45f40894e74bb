title: a client restarts with its memory while a bundle fills
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], consensus_client: { bundle: {} }, workload: { requests: 10, every: 1ms } }
faults:
  - { behaviour: crash_recover, agents: client, at: 50ms, until: 300ms, state: kept }
