# Each seed of `conclave swarm` lets one peer of six misbehave in some of these ways, the links lose, double and reorder, and two of
# them be cut for a while. What honest peers send each other arrives once. As it stands, nothing fails.
title: exactly-once delivery with random faults of one peer and the links
seed: 7
platform: { star: { hosts: 6, latency: 500us, spread: 10us } }
agents:
  - group: peer
    count: 6
    stack: [exactly_once, traffic]
    exactly_once: { confirm: true }
    traffic: { pattern: turn, answers: 30% }
    workload: { requests: 50, every: 20ms, payload: 100B }
swarm:
  of: peer
  victims: 1..1
  faults: 1..6
  draw:
    - { behaviour: silent, from: 0s..1s, until: 1s..2s }
    - { behaviour: crash, at: 0s..2s }
    - { behaviour: crash_recover, at: 0s..1s, until: 1s..2s, state: kept }
    - { behaviour: crash_recover, at: 0s..1s, until: 1s..2s, state: lost }
    - { behaviour: slow, by: 1ms..50ms, probability: 1%..100% }
    - { behaviour: omit, sends: 1%..60%, receives: 1%..60% }
    - { behaviour: delay, by: 1ms..100ms, spread: 1ms..100ms }
    - { behaviour: replay, probability: 1%..60%, memory: 1..200, to: anyone }
    - { behaviour: corrupt_bytes, probability: 1%..100%, bits: 1..100 }
    - { behaviour: false_ack }
    - { behaviour: early_ack }
    - { behaviour: withhold_acks }
    - { behaviour: sequence_jump }
    - { behaviour: epoch_rollback }
    - { behaviour: starve_window }
    - { behaviour: nak_storm }
    - { link: loss, probability: 1%..40%, until: 5s }
    - { link: burst_loss, until: 5s }
    - { link: duplicate, probability: 1%..50%, until: 5s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..50ms, until: 5s }
    - { link: partition, between: ["peer[0..2]", "peer[3..5]"], from: 0s..1s, until: 1s..2s }
heal_at: 5s
stop_at: 30s
# A slow peer needs up to 50 ms for each input. It has 50 requests, and about 70 messages and 70 acknowledgements with the answers.
# Duplicates add up to half of the latter two, which makes 13 s. A `timeout` below 50 ms would flood it with retransmissions.
checks: [delivery_integrity, no_duplication, sender_belief, bounded_buffers, { conservation: { within: 15s } }]
