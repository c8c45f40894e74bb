# A request to a Byzantine peer costs one round. The next round asks another peer.
title: 30% of the peers advertise without serving
seed: 1
platform: { star: { hosts: 200, latency: 10ms } }
agents:
  - { group: peer, count: 200, stack: [push_pull, gossip_peer], gossip_peer: { messages: 3, publishers: 1 } }
faults:
  - { behaviour: advertise_only, agents: "peer[140..199]" }
stop_at: 1min
checks: [{ coverage: { within: 3s } }]
