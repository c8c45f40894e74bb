# Two of six agents do whatever a liar can do to numbered, acknowledged and ordered messages: withheld acknowledgements,
# jumps, replays long after the window, two messages under one number, no credit. Among the four others everything holds,
# and no buffer exceeds its bound.
title: delivery with several kinds of Byzantine peers
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - group: peer
    count: 6
    stack: [exactly_once, fifo, traffic]
    exactly_once: { timeout: 20ms, attempts: 8, window: 64, buffer: 256, confirm: true }
    fifo: { patience: 50ms, buffer: 64 }
    workload: { requests: 300, every: 5ms }
faults:
  - { behaviour: withhold_acks, agents: "peer[4]", probability: 80% }
  - { behaviour: sequence_jump, agents: "peer[4]", by: 1000, probability: 5% }
  - { behaviour: starve_window, agents: "peer[5]" }
  - { behaviour: slot_equivocation, agents: "peer[5]", probability: 20% }
  - { behaviour: replay_late, agents: "peer[5]", after: 200 }
  - { link: loss, probability: 5% }
stop_at: 20s
checks: [delivery_integrity, no_duplication, fifo_order, { sender_belief: { within: 5s } }, bounded_buffers, { conservation: { within: 10s, complete: true } }]
