title: gossip repairs what a thin mesh loses
seed: 1
platform: { star: { hosts: 60, latency: 10ms } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 60
    stack: [gossipsub, gossip_peer]
    overlay: { random_regular: { degree: 20 } }
    gossipsub: { d: 3, d_low: 2, d_high: 4 }
    gossip_peer: { messages: 10, start: 5s, every: 1s, payload: 100B }
faults: [{ link: loss, probability: 20% }]
stop_at: 30s
checks: [{ coverage: { within: 10s } }]
