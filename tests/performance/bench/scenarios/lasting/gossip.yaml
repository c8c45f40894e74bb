include: regions.yaml
title: peers spread messages of 100 kB
agents:
  - { group: peer, count: 1000, stack: [gossipsub, gossip_peer], gossip_peer: { messages: 3, payload: 100kB } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: peer, count: 10%, at: 500ms }
