# One agent in a ring says that robot 5 has outbid everybody for ten of the tasks, and that it heard so just now. The
# others believe it and give those tasks up, robot 5 denies it, and before word has gone round some stop too early: two
# take the same task. This scenario must fail, CBBA does not sign what is relayed.
title: CBBA with an agent that reports false winners
seed: 3
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - { group: robot, count: 8, stack: [cbba], cbba: { tasks: 16, capacity: 3, neighbours: ring } }
faults:
  - { behaviour: phantom_winner, agents: "robot[7]", tasks: 10, winner: "robot[5]" }
stop_at: 10s
checks: [cbba_bundles]
expect:
  verdict: fail
  because: two robots take the same task
  checks: { cbba_bundles: fail }
