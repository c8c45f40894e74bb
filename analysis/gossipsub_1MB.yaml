# GossipSub with messages of 1 MB among 1,500 peers. docs/validation/gossipsub.md compares it with a published study.
seed: 1
platform:
  regions:
    names: [a, b, c, d, e]
    hosts: 300
    core_bandwidth: 1000Gbps
    round_trips:
      - [180ms, 224ms, 188ms, 152ms, 116ms]
      - [224ms, 144ms, 188ms, 152ms, 116ms]
      - [188ms, 188ms, 108ms, 152ms, 116ms]
      - [152ms, 152ms, 152ms, 80ms, 116ms]
      - [116ms, 116ms, 116ms, 116ms, 80ms]
network: { transport: tcp, idle_restart: false }
agents:
  - group: a
    count: 300
    hosts: [a]
    access_link: { bandwidth: 40Mbps }
    stack: [gossipsub, gossip_peer]
    overlay: { k_out: { k: 7 } }
    gossipsub: { d: 8, d_low: 6, d_high: 12, d_lazy: 6, gossip_factor: 5%, heartbeat: 1s, flood_publish: false, sign: false }
    gossip_peer: { messages: 1, start: 5s, payload: 1MB }
  - group: b
    count: 300
    hosts: [b]
    access_link: { bandwidth: 80Mbps }
    stack: [gossipsub, gossip_peer]
    overlay: { join: a }
    gossipsub: { d: 8, d_low: 6, d_high: 12, d_lazy: 6, gossip_factor: 5%, heartbeat: 1s, flood_publish: false, sign: false }
    gossip_peer: { messages: 1, start: 15s, payload: 1MB }
  - group: c
    count: 300
    hosts: [c]
    access_link: { bandwidth: 120Mbps }
    stack: [gossipsub, gossip_peer]
    overlay: { join: a }
    gossipsub: { d: 8, d_low: 6, d_high: 12, d_lazy: 6, gossip_factor: 5%, heartbeat: 1s, flood_publish: false, sign: false }
    gossip_peer: { messages: 1, start: 25s, payload: 1MB }
  - group: d
    count: 300
    hosts: [d]
    access_link: { bandwidth: 160Mbps }
    stack: [gossipsub, gossip_peer]
    overlay: { join: a }
    gossipsub: { d: 8, d_low: 6, d_high: 12, d_lazy: 6, gossip_factor: 5%, heartbeat: 1s, flood_publish: false, sign: false }
    gossip_peer: { messages: 1, start: 35s, payload: 1MB }
  - group: e
    count: 300
    hosts: [e]
    access_link: { bandwidth: 200Mbps }
    stack: [gossipsub, gossip_peer]
    overlay: { join: a }
    gossipsub: { d: 8, d_low: 6, d_high: 12, d_lazy: 6, gossip_factor: 5%, heartbeat: 1s, flood_publish: false, sign: false }
    gossip_peer: { messages: 1, start: 45s, payload: 1MB }
stop_at: 60s
