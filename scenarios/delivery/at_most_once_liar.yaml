# At most once although one agent replays what it has sent, jumps in its numbering and speaks as if from a former life: what
# honest agents write to each other is handed over at most once all the same.
title: at-most-once delivery with a Byzantine peer
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: peer, count: 4, stack: [at_most_once, traffic], at_most_once: { window: 64 }, traffic: { pattern: all }, workload: { requests: 300, every: 5ms } }
faults:
  - { behaviour: replay_late, agents: "peer[3]", after: 100 }
  - { behaviour: sequence_jump, agents: "peer[3]", by: 50, probability: 5% }
  - { behaviour: crash_recover, agents: "peer[3]", at: 500ms, until: 600ms, state: lost }
  - { behaviour: epoch_rollback, agents: "peer[3]", by: 10s, probability: 20%, from: 700ms }
  - { link: duplicate, probability: 20% }
stop_at: 5s
checks: [delivery_integrity, no_duplication, bounded_buffers]
