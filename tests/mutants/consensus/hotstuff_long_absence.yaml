title: a replica misses more blocks than its peers keep
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { history: 8, timeout: 20ms } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 8 }, workload: { requests: 80, every: 50ms } }
faults:
  - { behaviour: crash_recover, agents: "replica[3]", at: 100ms, until: 2s }
stop_at: 20s
checks: [agreement, integrity, total_order, { progress: { within: 5s } }]
