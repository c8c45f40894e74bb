# One agent is down for a moment, when nothing is on its way, and comes back without memory: it numbers from 1 again.
title: a sender that begins again
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [exactly_once, traffic], exactly_once: { timeout: 20ms }, workload: { requests: 50, every: 100ms } }
faults:
  - { behaviour: crash_recover, agents: "peer[0]", at: 1050ms, until: 1080ms, state: lost }
stop_at: 20s
checks: [delivery_integrity, no_duplication, { conservation: { within: 10s, faulty: true } }]
