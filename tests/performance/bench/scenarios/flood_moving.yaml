# Each peer has about 16 neighbours.
title: flooding among 1,000 moving peers
seed: 1
platform: { star: { hosts: 1000 } }
network: { range: { within: 65 } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 1000
    stack: [flood, gossip_peer]
    places: { area: [1000, 1000], speed: 5, random_waypoints: true }
    gossip_peer: { messages: 200 }
stop_at: 200s
promised_checks: false  # a moving peer can be out of range, so the row has no `coverage`
