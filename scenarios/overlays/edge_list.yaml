# Two sites of four peers are joined by two relays. Flooding sends 2E - (n - 1) = 2 × 13 - 9 = 17 copies of a message.
title: flooding over an edge list that spans two groups
seed: 1
platform: { star: { hosts: 10, latency: 10ms } }
agents:
  - group: peer
    count: 8
    stack: [flood, gossip_peer]
    overlay: { file: two_sites.csv }
    gossip_peer: { messages: 1 }
  - { group: relay, count: 2, stack: [flood, gossip_peer], overlay: { join: peer } }
stop_at: 5s
checks: [coverage]
expect:
  values: { metrics.messages_sent: 17 }
