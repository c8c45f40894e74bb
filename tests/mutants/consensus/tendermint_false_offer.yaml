title: a lagging replica is offered an invented snapshot first
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { history: 8, timeout: 20ms, gossip: 50ms } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 8 }, workload: { requests: 80, every: 50ms } }
faults:
  - { behaviour: crash_recover, agents: "replica[3]", at: 100ms, until: 2s }
  - { behaviour: false_snapshot_offer, agents: "replica[0]" }
stop_at: 20s
checks: [agreement, integrity, total_order, { progress: { within: 5s } }]
