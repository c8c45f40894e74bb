# Each seed of `conclave swarm` gives one replica of four some of these faults, and the links some of theirs until second 2.
# As it stands, nobody misbehaves.
title: HotStuff with random faults of one replica and the links
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { timeout: 50ms, timeout_max: 1s }, handling: 2us }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 200ms }
    workload: { requests: 30, every: 50ms, payload: 100B }
swarm:
  of: replica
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
    - { behaviour: forge_signature, probability: 1%..100% }
    - { behaviour: equivocate, share: 10%..90% }
    - { behaviour: twins, split: drawn }
    - { behaviour: two_faced }
    - { behaviour: withhold_votes }
    - { link: loss, probability: 1%..30%, until: 2s }
    - { link: burst_loss, until: 2s }
    - { link: duplicate, probability: 1%..50%, until: 2s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..50ms, until: 2s }
    - { link: partition, between: ["replica[0..1]", "replica[2..3]"], from: 0s..1s, until: 1s..2s }
heal_at: 2s
stop_at: 30s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 15s } }]
