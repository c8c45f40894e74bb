agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 3, every: 1s, payload: 20kB } }
network: { transport: tcp }
faults:
  - { behaviour: crash, agents: "replica[0..1]", at: 1500ms }
stop_at: 6s
expect: { checks: { progress: pass } }
