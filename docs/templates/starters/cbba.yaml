# Robots divide tasks among themselves, without an auctioneer.
platform: { star: { latency: 5ms } }
agents:
  - { group: robot, count: 5, stack: [cbba], cbba: { tasks: 12, capacity: 3 } }
faults:
  - { link: jitter, mean: 2ms }
