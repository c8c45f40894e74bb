# CBBA where each agent talks to its two neighbours in a ring of twelve: word of a bid takes six rounds to the other side.
title: CBBA on a ring of 12 agents
seed: 7
platform: { star: { hosts: 12, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - { group: robot, count: 12, stack: [cbba], cbba: { tasks: 10, capacity: 2, neighbours: ring } }
stop_at: 10s
checks: [auction_holders, cbba_bundles]
