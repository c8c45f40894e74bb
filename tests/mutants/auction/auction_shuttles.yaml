title: three agents fetch and carry
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: robot, count: 3, stack: [cbba], cbba: { tasks: 10, capacity: 2, cost_least: 0, cost_most: 99, travel: shuttle, crossing: 1s, half_life: 2s } }
stop_at: 20s
checks: [cbba_bundles]
