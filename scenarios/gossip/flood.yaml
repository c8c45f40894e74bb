# Every peer forwards to all its neighbours, so each message costs 2E - (n - 1) = 5,001 copies.
title: flooding among 1,000 peers
seed: 1
platform: { star: { hosts: 1000, latency: 25ms, bandwidth: 50Mbps } }
agents:
  - group: peer
    count: 1000
    stack: [flood, gossip_peer]
    overlay: { random_regular: { degree: 6 } }
    gossip_peer: { messages: 3, payload: 10kB }
stop_at: 1min
checks: [{ coverage: { within: 1s } }]
expect:
  values: { outcome.gossip.payload_copies: 15003 }
