# GossipSub at its default options. Each peer dials 10 others, so it has about 20 neighbours.
title: ten messages over GossipSub
seed: 1
platform: { star: { hosts: 100000, latency: 25ms, bandwidth: 50Mbps } }
agents:
  - group: peer
    count: 100000
    stack: [gossipsub, gossip_peer]
    overlay: { k_out: { k: 10 } }
    gossip_peer: { messages: 10, start: 2s, every: 1s, payload: 1kB }
