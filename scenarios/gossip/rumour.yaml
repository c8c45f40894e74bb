# Demers et al., table 1: with feedback and a counter of 2, about 3.7% of the peers never get a message.
title: rumour mongering among 1,000 peers
seed: 1
platform: { star: { hosts: 1000, latency: 5ms } }
agents:
  - { group: peer, count: 1000, stack: [rumour, gossip_peer], rumour: { k: 2 }, gossip_peer: { messages: 3 } }
stop_at: 1min
checks: [{ coverage: { within: 5s, share: 90% } }]
expect: { warnings: [incomplete_work] }
