# CBBA among eight agents that all talk to each other: sixteen tasks are shared out without an auctioneer, in a few rounds
# and worth at least half of the optimum, mostly nearly all of it.
title: CBBA allocates 16 tasks among 8 agents
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: robot
    count: 8
    stack: [cbba]
    cbba: { tasks: 16, capacity: 3, operations: 50Mf }
stop_at: 10s
checks: [auction_holders, cbba_bundles]
