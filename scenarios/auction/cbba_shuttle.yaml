# CBBA where a task has to be reached and late is worth less: each robot fetches one thing after the other and brings it home.
# What a task adds hangs on what else its robot has to do, and shrinks with it, as the promises of CBBA ask.
title: CBBA with five robots that return after each task
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: robot
    count: 5
    stack: [cbba]
    cbba: { tasks: 12, capacity: 3, travel: shuttle, crossing: 5s, half_life: 10s, neighbours: ring }
stop_at: 60s
checks: [auction_holders, cbba_bundles]
