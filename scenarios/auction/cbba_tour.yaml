# CBBA where robots go from task to task. A detour that is made for one task is free for its neighbours, so a task can be worth
# more to a larger bundle: the robots agree all the same, but no share of the optimum is promised.
title: CBBA plans the routes of five robots
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: robot
    count: 5
    stack: [cbba]
    cbba: { tasks: 12, capacity: 3, travel: tour, crossing: 5s, half_life: 10s, neighbours: ring }
stop_at: 60s
checks: [auction_holders, cbba_bundles]
