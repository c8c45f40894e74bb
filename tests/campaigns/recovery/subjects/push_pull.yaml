# loses state: peer
title: push_pull
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: peer, count: 4, stack: [push_pull, gossip_peer], gossip_peer: { messages: 2, every: 10s } }
stop_at: 20s
checks: [{ coverage: { within: 5s } }]
