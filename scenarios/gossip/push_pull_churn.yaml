# Two publishers share an overlay with peers that leave and return without their state.
title: push-pull gossip under churn
seed: 1
platform: { star: { hosts: 202, latency: 10ms } }
agents:
  - group: publisher
    count: 2
    stack: [push_pull, gossip_peer]
    overlay: { join: peer }
    workload: { requests: 2, every: 1s, payload: 20kB }
  - group: peer
    count: 200
    stack: [push_pull, gossip_peer]
    overlay: { k_out: { k: 4 } }
faults:
  - { behaviour: churn, agents: peer, up: 20s, down: 1s, state: lost, until: 10s }
stop_at: 1min
checks: [{ coverage: { within: 3s } }]
