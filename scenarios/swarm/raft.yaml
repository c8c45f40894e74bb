# Each seed of `conclave swarm` lets up to two of five replicas crash, come back or lose messages, and the links do some of these
# things until second 2. Raft bears no liars. As it stands, nothing fails.
title: Raft with random faults of two replicas and the links
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - { group: replica, count: 5, stack: [raft], handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { retry: 200ms }, workload: { requests: 30, every: 50ms, payload: 100B } }
swarm:
  of: replica
  victims: 1..2
  faults: 1..5
  draw:
    - { behaviour: silent, from: 0s..1s, until: 1s..2s }
    - { behaviour: crash, at: 0s..2s }
    - { behaviour: crash_recover, at: 0s..1s, until: 1s..2s, state: kept }
    - { behaviour: slow, by: 1ms..50ms, probability: 1%..100% }
    - { behaviour: omit, sends: 1%..60%, receives: 1%..60% }
    - { behaviour: delay, by: 1ms..100ms, spread: 1ms..100ms }
    - { link: loss, probability: 1%..30%, until: 2s }
    - { link: burst_loss, until: 2s }
    - { link: duplicate, probability: 1%..50%, until: 2s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..50ms, until: 2s }
    - { link: partition, between: ["replica[0..1]", "replica[2..4]"], from: 0s..1s, until: 1s..2s }
heal_at: 2s
stop_at: 30s
checks: [agreement, validity, integrity, total_order, belief, { progress: { within: 15s } }]
