title: six agents in a ring share out eight tasks
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: robot, count: 6, stack: [cbba], cbba: { tasks: 8, capacity: 2, neighbours: ring } }
stop_at: 10s
checks: [cbba_bundles]
