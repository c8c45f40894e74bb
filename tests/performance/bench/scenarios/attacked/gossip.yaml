title: ten messages spread over an overlay
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: peer, count: 1000, stack: [gossipsub, gossip_peer], overlay: { k_out: { k: 10 } },
      gossip_peer: { messages: 10, start: 2s, every: 1s } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: no_forward, agents: peer, count: 10% }
