# Each seed of `conclave swarm` gives one member of four some of these faults, and the links some of theirs, but for loss: reliable
# broadcast is made for links that lose nothing. As it stands, nobody misbehaves.
title: Bracha's broadcast with random faults of one member and the links
seed: 7
platform: { star: { hosts: 4, latency: 500us, bandwidth: 1Gbps } }
agents:
  - { group: member, count: 4, stack: [bracha], workload: { requests: 20, every: 50ms, payload: 100B }, handling: 2us }
swarm:
  of: member
  victims: 1..1
  faults: 1..5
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
    - { behaviour: equivocate, share: 10%..90% }
    - { behaviour: twins, split: drawn }
    - { behaviour: withhold_votes }
    - { link: duplicate, probability: 1%..50%, until: 2s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..50ms, until: 2s }
    - { link: jitter, mean: 1ms..50ms, until: 2s }
heal_at: 2s
stop_at: 50s
# A slow member needs up to 50 ms for each of its 560 inputs, and duplicates add up to half, which makes 42 s.
checks: [{ reliable_broadcast: { within: 45s } }]
