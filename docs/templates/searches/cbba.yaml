# Robots in a ring share out a fixed set of tasks, so they learn some bids only through others.
x-components: [cbba]
platform: { star: { latency: 5ms } }
agents:
  - { group: robot, count: 4, stack: [cbba], cbba: { tasks: 6, capacity: 2, neighbours: ring } }
explore: { schedules: 70000 }
expect: { verdict: pass }
