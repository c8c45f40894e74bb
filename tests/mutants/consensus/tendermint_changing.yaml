# No faults: `explore` starts from here. The history is short, so a replica that falls behind needs a snapshot.
seed: 1
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - group: replica
    count: 5
    stack: [tendermint]
    tendermint: { history: 2 }
    stake: [20, 25, 25, 30, 38]
    members: "replica[0..3]"
    changes: [{ at: 500ms, add: "replica[4]", remove: "replica[0]" }]
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 16, every: 200ms } }
stop_at: 60s
checks: [agreement, total_order, certificates, configuration, belief, { progress: { within: 20s } }]
