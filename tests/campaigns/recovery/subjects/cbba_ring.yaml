# loses state: robot
title: cbba in a ring with a quorum
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: robot, count: 4, stack: [cbba], cbba: { tasks: 4, capacity: 2, neighbours: ring, quorum: true } }
stop_at: 20s
checks: [auction_holders, cbba_bundles]
