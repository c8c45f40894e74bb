# CBBA on a network that loses half of all messages: some agents stop too early and take a task that another has. This
# scenario must fail; each agent's "agreed" is its own guess (false convergence).
title: CBBA with 50% message loss assigns tasks twice
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - { group: robot, count: 8, stack: [cbba], cbba: { tasks: 16, capacity: 3, neighbours: ring, quiet: 2 } }
faults:
  - { link: loss, probability: 50% }
stop_at: 10s
checks: [cbba_bundles]
expect:
  because: agents stop before they agree
  checks: { cbba_bundles: fail }
