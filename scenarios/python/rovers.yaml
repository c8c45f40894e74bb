# 100 tasks are there at the start, and three waves of 25 follow. The run ends when all are done.
title: Ten robots allocate tasks in waves under a limited radio range
seed: 1
python: [rovers.py]
platform: { star: { hosts: 10 } }
network: { range: { within: 500 } }
agents:
  - { group: robot, count: 10, stack: [rover], places: { area: [1400, 1000], speed: 0.25 } }
stop_at: 6h
expect:
  verdict: pass
  warnings: [shared_variable]  # the robots share the state of their world on purpose
  values:
    outcome.movement.distance.total: 15865..26441
