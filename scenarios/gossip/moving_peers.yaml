# A flood takes milliseconds, so it reaches the peers that a path connects to its origin at that moment.
title: Flooding among 100 moving peers with a limited radio range
seed: 1
platform: { star: { hosts: 100, bandwidth: 10Mbps } }
network: { range: { within: 150 } }
agents:
  - group: peer
    count: 100
    stack: [flood, gossip_peer]
    places: { area: [1000, 1000], speed: 5, random_waypoints: true }
    gossip_peer: { messages: 20, every: 15s }
stop_at: 5min
checks: [coverage]
expect:
  verdict: pass
  warnings: [incomplete_work]
