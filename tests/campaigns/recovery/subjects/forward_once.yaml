# loses state: peer
title: forward_once
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: peer, count: 4, stack: [forward_once, gossip_peer], gossip_peer: { messages: 2, every: 10s } }
stop_at: 20s
checks: [{ coverage: { within: 5s } }]
