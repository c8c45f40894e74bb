# There are 100 tasks at the start, and three waves of 25 follow. The protocol ends the run when all are done.
title: ten robots share tasks within a radio range
python: [../python/rovers.py]
network: { range: { within: 500 } }
agents:
  - { group: robot, count: 10, stack: [rover], places: { area: [1400, 1000], speed: 0.25 } }
stop_at: 6h
expect: { warnings: [shared_variable] }  # the robots share the state of their world on purpose
