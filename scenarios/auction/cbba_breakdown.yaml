# One of four robots stops for good after all have agreed. What it has not done stays undone, beside a plan that was good.
title: CBBA with an agent that crashes after the allocation
seed: 11
platform: { star: { hosts: 4, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents: [{ group: robot, count: 4, stack: [cbba], cbba: { tasks: 8, capacity: 2, operations: 3Gf } }]
faults: [{ behaviour: crash, agents: "robot[2]", at: 4s }]
stop_at: 60s
checks: [auction_holders]
expect:
  values: { outcome.bundles.taken: 8, outcome.bundles.done: 7 }
  warnings: [incomplete_work]
