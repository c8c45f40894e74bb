# With a fan-out of 3, the coverage solves x = 1 - e^(-3x): about 94%. The run warns that the messages are incomplete.
title: a small fan-out misses 6% of the peers
seed: 1
platform: { star: { hosts: 2000, latency: 25ms } }
agents:
  - group: peer
    count: 2000
    stack: [forward_once, gossip_peer]
    forward_once: { fanout: 3 }
    gossip_peer: { messages: 3 }
stop_at: 1min
checks: [{ coverage: { within: 2s, share: 90% } }]
expect: { warnings: [incomplete_work] }
