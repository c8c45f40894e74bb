# Push repeats each message in every round, so it needs no acknowledgements.
title: push gossip with 10% loss
seed: 1
platform: { star: { hosts: 300, latency: 25ms } }
agents:
  - { group: peer, count: 300, stack: [push, gossip_peer], gossip_peer: { messages: 3 } }
faults:
  - { link: loss, probability: 10% }
stop_at: 1min
checks: [{ coverage: { within: 5s } }]
