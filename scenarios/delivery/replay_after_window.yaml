# A liar sends each of its messages again after 100 others, when a receiver that remembers 16 may have forgotten it. The low
# watermark has not: the liar's own messages are handed over once as well.
title: replays beyond the deduplication window
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 50ms, window: 16 }
    workload: { requests: 500, every: 5ms }
faults:
  - { behaviour: replay_late, agents: "peer[2]", after: 100 }
stop_at: 10s
checks: [delivery_integrity, { no_duplication: { faulty: true } }, { conservation: { within: 5s } }]
