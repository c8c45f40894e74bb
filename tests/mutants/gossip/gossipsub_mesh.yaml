title: the mesh of GossipSub is faster than its heartbeat
seed: 1
platform: { star: { hosts: 60, latency: 10ms } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 60
    stack: [gossipsub, gossip_peer]
    overlay: { random_regular: { degree: 10 } }
    gossip_peer: { messages: 5, start: 5s, every: 1s, payload: 100B }
stop_at: 15s
checks: [{ coverage: { within: 300ms } }]
