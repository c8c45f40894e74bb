title: one client of dBFT 2.0, no fault
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [dbft], dbft: { rule: original } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 3, every: 100ms } }
stop_at: 1s
checks: [agreement, validity, integrity, total_order, certificates, belief, { progress: { within: 100ms } }]
