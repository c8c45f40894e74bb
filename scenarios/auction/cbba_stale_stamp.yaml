# One agent passes on old word of the others as if it were new. In a ring what it says about the other side is believed
# although it is out of date, and tasks are taken twice. This scenario must fail.
title: CBBA with an agent that forges timestamps
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - { group: robot, count: 8, stack: [cbba], cbba: { tasks: 16, capacity: 3, neighbours: ring } }
faults:
  - { behaviour: stale_stamp, agents: "robot[3]" }
stop_at: 10s
checks: [cbba_bundles]
expect:
  because: agents believe outdated bids
  checks: { cbba_bundles: fail }
