# loses state: robot
title: cbba
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: robot, count: 3, stack: [cbba], cbba: { tasks: 4, capacity: 2 } }
stop_at: 20s
checks: [auction_holders, cbba_bundles]
