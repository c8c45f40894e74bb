# Peers leave and return without their state, and links lose messages. The mesh is repaired, and IHAVE fills the gaps.
title: GossipSub under churn and loss
seed: 1
platform: { star: { hosts: 201, latency: 25ms } }
agents:
  - group: publisher
    count: 1
    stack: [gossipsub, gossip_peer]
    overlay: { join: peer }
    workload: { requests: 10, every: 3s, payload: 500B }
  - { group: peer, count: 200, stack: [gossipsub, gossip_peer], overlay: { k_out: { k: 10 } } }
faults:
  - { behaviour: churn, agents: peer, up: 20s, down: 10s, state: lost }
  - { link: loss, probability: 5% }
stop_at: 35s
checks: [{ coverage: { within: 4s } }]
