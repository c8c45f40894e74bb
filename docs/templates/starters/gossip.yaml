# Peers spread messages over a random graph.
platform: { star: { latency: 25ms, bandwidth: 50Mbps } }
agents:
  - group: peer
    count: 100
    stack: [flood, gossip_peer]   # or gossipsub instead of flood
    overlay: { random_regular: { degree: 8 } }
    gossip_peer: { messages: 5, payload: 10kB }
faults:
  - { behaviour: no_forward, agents: "peer[90..99]" }
  - { link: loss, probability: 2% }
